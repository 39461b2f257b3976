// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyAnAgentsOwnWordsAreAMethod(t *testing.T) { // D6
	for result, want := range map[string]map[string]string{
		`{"/dev/sda":null,"/dev/sdb":"crypto erase","/dev/sdc":true}`: {"/dev/sda": "", "/dev/sdb": "crypto erase", "/dev/sdc": ""},

		`{}`: {}, ``: nil, `null`: nil, `"done"`: nil, `{"status":"ok"}`: nil,
	} {
		assert.Equal(t, want, erasedDevices([]byte(result)), result)
	}
}
