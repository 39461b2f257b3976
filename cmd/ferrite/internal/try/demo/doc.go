// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package demo implements "ferrite demo": conductors and simulated machines on loopback, with nothing kept.
package demo
