// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"slices"
	"testing"

	"ferrite/internal/errcode"
)

func TestEveryProtectionIsAnErrorCode(t *testing.T) {
	for kind := range ranks {
		if !slices.ContainsFunc(errcode.All(), func(e errcode.Entry) bool { return e.Code == string(kind) }) {
			t.Errorf("add %q to internal/errcode/codes.go", kind)
		}
	}
}
