// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import "golang.org/x/sys/unix"

// sharedClock is the clock of deadlines. It goes on while the host is suspended.
const sharedClock = unix.CLOCK_BOOTTIME
