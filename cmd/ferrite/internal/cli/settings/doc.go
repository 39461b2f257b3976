// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package settings reads a command's flags, environment and files, and converts them to a conductor.Config. It also finds the
// API of the conductor that is installed on this machine.
package settings
