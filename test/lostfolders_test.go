// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func TestConductorsSayWhenTooManyFoldersAreLost(t *testing.T) {
	t.Parallel()
	e := prepared(t, 3)
	e.startAll()
	advice := func(s *site) string {
		_, doc, _ := s.try("GET", "/v1/x/cluster", nil)
		return fmt.Sprint(doc["advice"])
	}
	testwait.Until(t, "three voters", func() bool { return strings.Contains(advice(e.all[2]), "any 1 of the voters") })
	for _, s := range e.all[:2] {
		s.p.kill()
		require.NoError(t, os.RemoveAll(s.dir))
	}
	for _, s := range e.all[:2] {
		s.launch()
	}
	testwait.Until(t, "the survivor to advise a recovery", func() bool {
		text := advice(e.all[2])
		return strings.Contains(text, "c1 and c2 came back without data") && strings.Contains(text, "cluster recover")
	})
	testwait.Until(t, "an empty conductor to name the survivor", func() bool { return strings.Contains(advice(e.all[0]), "the log is on c3") })
}
