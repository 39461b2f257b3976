// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestScreenNoticesLostOutput(t *testing.T) {
	first, second, third := stampedLine(0, 5), stampedLine(1, 6), stampedLine(2, 7)
	for text, exact := range map[string]bool{
		screenful + first + second: true, first + third: false, first + first: false, first[:lineSize-1] + second + third: false,
	} {
		var a audience
		s := a.newScreen()
		for i := range len(text) {
			_, _ = s.Write([]byte{text[i]})
		}
		_, err := a.collect(t.Context(), 2)
		require.Equal(t, exact, err == nil, "%q: %v", text, err)
	}
}
