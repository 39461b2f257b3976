// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// identify returns the identity of an open file.
func identify(f *os.File) (fileIdentity, error) {
	id, err := identifyByStat(f)
	var st unix.Statx_t
	unsupported := unix.Statx(int(f.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_BTIME, &st)
	if unsupported == nil && st.Mask&unix.STATX_BTIME != 0 {
		id.Born = time.Unix(st.Btime.Sec, int64(st.Btime.Nsec)).UnixNano()
	}
	return id, err
}
