// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node/inventory/wire"
)

func TestCodeDigitsAreThoseOfTheServer(t *testing.T) { assert.Equal(t, wire.CodeDigits, codeDigits) }
