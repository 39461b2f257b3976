// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/resource"
)

// over returns a survey whose BMC answers with get, and the paths that it was asked for.
func over(get func(path string) error) (*survey, *[]string) {
	var asked []string
	read := func(path string) (object, error) {
		asked = append(asked, path)
		return object{"@odata.id": path}, get(path)
	}
	return &survey{Machine: Machine{Reader: resource.Reader{Get: read}, System: func() object { return object{"@odata.id": "/system"} }}}, &asked
}

func TestAListIsLeftAfterThreeFailures(t *testing.T) {
	statuses := map[string]int{"/absent": http.StatusNotFound, "/broken": http.StatusInternalServerError}
	s, asked := over(func(path string) error {
		if statuses[path] != 0 {
			return &resource.Error{Status: statuses[path]}
		}
		return nil
	})
	require.Len(t, s.each("fans", []string{"/absent", "/broken", "/good", "/broken", "/broken", "/good", "/good"}), 1)
	require.Len(t, *asked, 5)
	require.Len(t, s.gaps, 2, "an absent member is no gap, and equal failures are one")
	require.Equal(t, "fans: 2 more were left out after 3 failures", s.gaps[1])
	require.NoError(t, s.lost)
}

func TestNothingMoreIsAskedOfASilentBMC(t *testing.T) {
	silent := errors.New("no answer")
	s, asked := over(func(string) error { return silent })
	s.each("fans", []string{"/a", "/b"})
	s.one("power", "/c")
	require.Equal(t, []string{"/a", "/system"}, *asked)
	require.ErrorIs(t, s.lost, silent)
}

func TestASlowListEndsWithItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := over(func(string) error { time.Sleep(time.Minute); return nil })
		s.until = time.Now().Add(90 * time.Second)
		require.Len(t, s.each("fans", []string{"/a", "/b", "/c"}), 2)
		require.Contains(t, s.gaps[0], "answers too slowly")
	})
}

func TestGapsAreBounded(t *testing.T) {
	var s survey
	for i := range 100 {
		s.note("gap %d", i)
	}
	require.Len(t, s.gaps, maxGaps+1)
}
