// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"net/http"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAFileIsFoundRightAfterItsUpload(t *testing.T) {
	var reads sync.Map
	_, err := shared(t.Context(), &reads, "image", func(context.Context) (string, error) { return "", missingFile(http.StatusNotFound) })
	require.Error(t, err)

	head, err := shared(t.Context(), &reads, "image", func(context.Context) (string, error) { return "uploaded", nil })
	require.NoError(t, err)
	require.Equal(t, "uploaded", head)
}
