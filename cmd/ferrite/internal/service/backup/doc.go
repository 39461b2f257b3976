// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package backup implements "ferrite backup", "verify" and "restore".
package backup
