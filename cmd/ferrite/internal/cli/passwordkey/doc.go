// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package passwordkey derives the password of each BMC from an operator's key file and the node's name.
//
// The derivation is frozen, because a changed one would lose the passwords of every fleet. The key never leaves the command.
package passwordkey
