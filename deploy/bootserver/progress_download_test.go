// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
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

func TestACDIsReportedOnlyWhileItsBlocksAreNewInABoot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		boots := func() *node.Node {
			n := waiting(node.CleanWait, "token")
			n.Paused.Phased = time.Now()
			return n
		}
		r := newRig(t, boots())
		iso := r.write("agent.iso", strings.Repeat("x", 3*cdBlock))
		r.ReadyISO = func(*node.Node) string { return iso }
		var reports atomic.Int32
		r.Do = func(_ context.Context, _ string, _ node.Meta, m node.Msg) (any, error) {
			if m == (node.BootProgress{Loading: true}) {
				reports.Add(1)
			}
			return nil, nil
		}
		url := r.signed(r.ISOURL(boots(), "127.0.0.1"))
		reportsOfReading := func() int32 {
			for i := range 12 {
				w, req := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, url, nil)
				req.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", i%3*cdBlock, i%3*cdBlock+2047))
				r.Handler().ServeHTTP(w, req)
				require.Equal(t, http.StatusPartialContent, w.Code)
				time.Sleep(2*downloadPause + time.Second)
			}
			return reports.Swap(0)
		}
		require.EqualValues(t, 3, reportsOfReading())
		require.Zero(t, reportsOfReading())

		r.store.set(boots())
		require.EqualValues(t, 3, reportsOfReading(), "the next boot")

		r.store.set(inUse())
		time.Sleep(2 * downloadPause)
		_, kept := r.cds.Load(uuid)
		require.False(t, kept)
	})
}

func TestARedirectToTheRamdiskIsReportedAsSuch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, waiting(node.CleanWait, ""))
		r.DownloadSource = "http"
		r.BootFiles = func(*node.Node) (string, string) { return "", "http://127.0.0.1/ramdisk" }
		reports := make(chan node.Msg, 1)
		r.Do = func(_ context.Context, _ string, _ node.Meta, m node.Msg) (any, error) {
			reports <- m
			return nil, nil
		}
		_, err := r.Open(t.Context(), uuid, boot.Initrd, boot.Client{})
		require.NoError(t, err)
		require.Equal(t, node.BootProgress{Stage: node.BootRamdisk, Ago: progressDelay, Redirected: true}, <-reports)
	})
}
