// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachFateIsWhatTheCodeDoes(t *testing.T) {
	steering := keys("auth_section enable_ssl_api default_hooks") // these act through other options
	for _, o := range ironicOptions() {
		setting, ours := Find(o.key())
		acts := ours && setting.Note == "" || hasCounterpart(o.key())
		if !slices.Contains(steering, o.name) {
			assert.Equal(t, acts, o.fate == isHonored, "%s: correct its row in fates_*.go", o.key())
		}
		if o.fate != isHonored {
			assert.Equal(t, o.fate == isLost, len(o.objections) > 0, o.key())
		}
		for _, p := range o.places() {
			assert.Same(t, o, findIronic(p.key()), "%v has two rows", p)
		}
	}
	for _, row := range counterparts {
		for _, key := range keys(row.from) {
			assert.NotNil(t, findIronic(key), key)
		}
	}
}

func TestAFileThatSpellsOutIronicsDefaultsPasses(t *testing.T) {
	var file strings.Builder
	for _, o := range ironicOptions() {
		if o.byDefault != "" && o.fate == isLost {
			fmt.Fprintf(&file, "[%s]\n%s = %s\n", o.section, o.name, o.byDefault)
		}
	}
	assert.Empty(t, loadSeveral(t, file.String()).Unenforced())
}
