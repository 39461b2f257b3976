// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package launchtest ties the processes of package launch to a test, and asks conductors whether they are ready.
package launchtest
