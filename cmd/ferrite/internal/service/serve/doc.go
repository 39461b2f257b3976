// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package serve implements "ferrite serve": it runs a conductor, reloads its settings and reports to systemd.
package serve
