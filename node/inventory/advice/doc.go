// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package advice names the next step for a node whose request was refused or has failed.
//
// The step follows from the node's record and the kind of request, never from the wording of an error. It erases a disk only if the
// request would have done so too. The functions are pure.
package advice
