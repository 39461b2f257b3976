// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestFactsAreBoundedInBytes(t *testing.T) {
	var c Client
	value := []string{strings.Repeat("x", 1000)}
	for i := range 100 {
		c.Remember(fmt.Sprint(i), value)
	}
	c.Remember("large", []string{strings.Repeat("x", maxFactBytes)})
	c.Remember("many", make([]string, maxFactBytes))

	assert.Len(t, c.facts.all, maxFactBytes/1100)
	assert.Equal(t, value, c.Recall("99", time.Time{}), "the newest stays")
	assert.Nil(t, c.Recall("large", time.Time{}))
}
