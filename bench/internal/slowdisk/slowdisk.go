// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package slowdisk

import (
	"sync/atomic"
	"time"
)

// Disk is the delay of all programs that are attached to it. The zero value adds none.
type Disk struct{ delay atomic.Int64 }

// SetSync sets the time that is added to each sync from now on.
func (d *Disk) SetSync(delay time.Duration) { d.delay.Store(int64(delay)) }
