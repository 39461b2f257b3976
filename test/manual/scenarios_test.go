// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package manual

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestScenarios(t *testing.T) {
	if os.Getenv("MANUAL") == "" {
		t.Skip("make manual runs this: it needs root and the packages")
	}
	require.Zero(t, os.Geteuid(), "the scenarios need root for their namespaces")
	root, err := filepath.Abs(source)
	require.NoError(t, err)
	for _, file := range glob(t, "testdata/scenarios/*.sh") {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".sh"), func(t *testing.T) {
			t.Parallel()
			script, err := readManual(t).expand(readFile(t, file))
			require.NoError(t, err)
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
			defer cancel()
			hosts := exec.CommandContext(ctx, "unshare", "--mount", "--net", "--pid", "--mount-proc", "--kill-child", "bash", "testdata/hosts.sh", root, t.TempDir())
			hosts.Env = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "LANG=C.UTF-8"}
			hosts.Stdin, hosts.Stdout = strings.NewReader(readFile(t, "testdata/prelude.sh")+script), t.Output()
			hosts.Stderr = hosts.Stdout
			require.NoError(t, hosts.Run())
		})
	}
}
