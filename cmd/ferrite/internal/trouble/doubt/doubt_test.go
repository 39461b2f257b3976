// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doubt

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
)

func TestALiftSaysWhatIsStillHeld(t *testing.T) {
	printed := func(s status) string {
		var out strings.Builder
		printLifted(&out, s)
		return out.String()
	}
	none := &client.Doubt{}
	assert.Equal(t, "There is no doubt about the data folder, so there is nothing to lift.\n", printed(status{Doubt: none}))
	assert.Regexp(t, "^The doubt is lifted", printed(status{Doubt: none, wasOpen: true}))
	assert.Regexp(t, `(?s)401 with 2 API tokens.*  ci\n  metal3\n.*"ferrite token confirm --all"`, printed(status{Doubt: none, tokens: []string{"ci", "metal3"}}))
	assert.Contains(t, printed(status{Doubt: none, tokens: make([]string, mostTokens+3)}), "and 3 more")
	assert.Contains(t, printed(status{Doubt: none, tokensErr: errors.New("503")}), "could not be listed: 503")
	assert.Contains(t, printed(status{Doubt: &client.Doubt{Suspect: client.DoubtNodes{Count: 1}}}), "ferrite node maintenance off NODE")
}
