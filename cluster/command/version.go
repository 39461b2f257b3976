// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import "errors"

// ErrOlderOwner is the cause of a refusal while a conductor that may take the node over could not continue the request.
var ErrOlderOwner = errors.New("nothing was done, try again after that conductor is upgraded or drained")
