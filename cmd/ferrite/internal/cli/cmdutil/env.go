// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import "sync/atomic"

// Env is what a command knows of its process. Package main passes it to every command group.
type Env struct {
	// Version is the version of this binary.
	Version string
	// OnAbort holds the cleanup to run when a second signal ends the process: the demo removes its folder.
	OnAbort atomic.Pointer[func()]
	// OnHangup holds the SIGHUP handler of a service, which reloads the settings. Without one, SIGHUP means that the terminal is gone.
	OnHangup atomic.Pointer[func()]
}

// API returns an empty address of the API, which Bind ties to a command's flags.
func (e *Env) API() *API { return &API{version: e.Version} }
