// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package baseline is the command "ferrite baseline": it reads and writes baseline files, shows drift, and starts the job that fixes it.
package baseline
