// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"testing"
	"time"
)

// A certificate's expiry is logged daily from a month ahead, and once more when it has expired.
func TestTheEndOfACertificateIsToldInTime(t *testing.T) {
	const day = 24 * time.Hour
	end := time.Date(2028, 1, 31, 12, 0, 0, 0, time.UTC)
	told := reminders{}
	var days []int // before the end
	for now := end.Add(-33 * day); now.Before(end.Add(2 * day)); now = now.Add(5 * time.Hour) {
		if told.due(Expiry{Setting: "tls_cert", At: end}, now) {
			days = append(days, int(end.Sub(now)/day))
		}
	}
	if len(days) < 25 || days[0] != 29 || days[len(days)-1] > -1 {
		t.Errorf("told when so many days were left: %v", days)
	}
	told = reminders{}
	for _, row := range []struct {
		left time.Duration
		want bool
	}{{time.Minute, true}, {time.Second, false}, {-time.Second, true}, {-time.Minute, false}} {
		if got := told.due(Expiry{Setting: "tls_cert", At: end}, end.Add(-row.left)); got != row.want {
			t.Errorf("%s before its end: told %t", row.left, got)
		}
	}
}
