// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ui writes a command's output: tables, JSON and YAML, colours, progress bars and log lines. Text from a node, a BMC
// or a file must pass through Plain or one of the encoders, so that it cannot control the terminal.
package ui
