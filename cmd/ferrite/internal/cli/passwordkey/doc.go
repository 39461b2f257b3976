// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package passwordkey derives the password of each BMC from an operator's key file and the node's name.
//
// The derivation is frozen, because a changed one would lose the passwords of every fleet. The key never leaves the command.
//
// # Design
//
// No conductor can lose a derived password, and repeating the command cures every failure (S26). Passwords from the cluster key and a
// counter would not survive that key's rotation, and a restore would rewind the counter. Passwords that are committed early would be
// missing for a rack that came after the backup, and a stolen backup would reveal future ones. Two alternating accounts leave the old
// password valid, and an escrow needs another service.
package passwordkey
