// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bubble runs tests with many goroutines on the fake clock of testing/synctest.
//
// In Go 1.26 all timers of a bubble share one context of the race detector, which crashes ("ThreadSanitizer: CHECK failed") when two
// threads fire timers at once. So under the detector, a bubble gets one thread. The detector still finds races there, because it judges
// by the order that locks and channels give, not by what happens to run at the same time.
package bubble
