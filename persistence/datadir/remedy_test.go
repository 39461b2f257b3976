// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
)

// A resource shortage is not reported as corruption, whether it arrives as an errno or as text.
func TestLacksAreNoDamage(t *testing.T) {
	for _, l := range lacks {
		for _, err := range []error{fmt.Errorf("opening: %w", l.errno), errors.New("While opening: " + l.errno.Error() + ".")} {
			got := CannotOpen("state", "/data/state-1", err).Error()
			if strings.Contains(got, "damaged") || !strings.Contains(got, "/data/state-1") || l.errno != syscall.ENFILE && l.errno != syscall.EDQUOT && !strings.Contains(got, l.advice) {
				t.Errorf("%v: %s", l.errno, got)
			}
		}
	}
	if got := CannotOpen("state", "/data/state-1", errors.New("nonsense")).Error(); !strings.Contains(got, "may be damaged") {
		t.Error(got)
	}
}
