// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build race

package bubble

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

var (
	mu      sync.Mutex // guards the two below
	running int
	threads int // before the first of them began
)

// Test is synctest.Test on one thread.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()
	mu.Lock()
	if running++; running == 1 {
		threads = runtime.GOMAXPROCS(1)
	}
	mu.Unlock()
	defer func() {
		mu.Lock()
		defer mu.Unlock()
		if running--; running == 0 {
			runtime.GOMAXPROCS(threads)
		}
	}()
	synctest.Test(t, test)
}
