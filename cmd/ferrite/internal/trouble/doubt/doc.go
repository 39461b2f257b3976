// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package doubt is the command "ferrite doubt", which shows and lifts the doubt whether the data folder is older than the machines.
package doubt
