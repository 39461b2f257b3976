// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package errcode

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "write the list in docs/reference/errors.md anew")

func TestThePageListsEveryCode(t *testing.T) {
	const path, head = "../../docs/reference/errors.md", "| Code | Retry | Meaning |\n|---|---|---|\n"

	var list strings.Builder
	for _, e := range All() {
		require.NotContains(t, list.String(), "`"+e.Code+"`", "a code is defined twice")
		fmt.Fprintf(&list, "| `%s` | %s | %s |\n", e.Code, e.Retry, e.Meaning)
	}

	page, err := os.ReadFile(path)
	require.NoError(t, err)
	introduction, saved, _ := strings.Cut(string(page), head)

	if *update {
		require.NoError(t, os.WriteFile(path, []byte(introduction+head+list.String()), 0o644))
		return
	}
	require.Equal(t, list.String(), saved, `run "make golden"`)
}
