// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package cmdutil holds what all commands share: the Env that main passes in, access to the API, checks of arguments, and
// the errors that choose an exit code.
package cmdutil
