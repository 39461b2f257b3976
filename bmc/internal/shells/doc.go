// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package shells knows the command lines that vendors put between an SSH login and the serial console.
//
// Builtin is the table, and Read returns a site's corrections of it. A Table is never changed, so any goroutine may use it.
// A file with a wrong row is refused as a whole.
package shells
