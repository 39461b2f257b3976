// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTLSLimitsApplyOrStopTheStart(t *testing.T) {
	for _, key := range []string{"[agent]\ntls_", "[api]\ntls_", "[DEFAULT]\nwebserver_tls_"} {
		for _, line := range []string{"minimum_version = 1.1", "minimum_version = TLSv1.3", "ciphers = strong"} {
			s, err := newSiteFolder(t, key+line).load()
			if err == nil {
				_, err = Conductor(s, version)
			}
			assert.ErrorContains(t, err, "wanted", key+line)
		}
	}
}
