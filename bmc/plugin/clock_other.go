// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package plugin

import "golang.org/x/sys/unix"

const sharedClock = unix.CLOCK_MONOTONIC
