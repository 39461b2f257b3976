// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/boot"
	"ferrite/node"
)

func TestOnlyTheFirstDownloadOfARamdiskIsReportedWhileItMoves(t *testing.T) {
	for seen, want := range map[node.BootStage]int{node.BootScript: 3, node.BootRamdisk: 0} {
		synctest.Test(t, func(t *testing.T) {
			n := waiting(node.CleanWait, "")
			n.Paused.Seen.Stage = seen
			r := newRig(t, n)
			var reports atomic.Int32
			r.Do = func(_ context.Context, _ string, _ node.Meta, m node.Msg) (any, error) {
				if m == (node.BootProgress{Loading: true, From: "192.0.2.7"}) {
					reports.Add(1)
				}
				return nil, nil
			}
			f, err := r.Open(t.Context(), uuid, boot.Initrd, boot.Client{Addr: "192.0.2.7"})
			require.NoError(t, err)
			for range 3 {
				_, err = f.Content.Read(make([]byte, 1))
				require.NoError(t, err)
				time.Sleep(5*downloadPause + time.Second)
			}
			f.Content.Close()
			time.Sleep(time.Hour)
			require.EqualValues(t, want, reports.Load())
		})
	}
}
