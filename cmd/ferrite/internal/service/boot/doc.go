// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package boot implements "ferrite boot", which helps to set up network boot.
package boot
