// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package consent shows what a command would destroy, and asks the person who has typed it. A script gets the same text as a warning.
//
// The losses and their sentences come from the conductor's plan. Without one, a person is asked by what the verb declares, and a script runs as it is.
// Everything is written to standard error.
package consent
