// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package launch

import (
	"errors"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPortsAreFreeAndNobodyElses(t *testing.T) {
	first, err := Port("127.0.0.1")
	require.NoError(t, err)
	_, err = claim(first)
	require.ErrorIs(t, err, syscall.EADDRINUSE, "another program could get it")
	held, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", first))
	require.NoError(t, err)
	defer held.Close()
	second, err := Port("127.0.0.1")
	require.NoError(t, err)
	require.NotEqual(t, first, second)

	ports.next = first - firstPort - 1 // as if the whole range had been used
	again, err := Port("127.0.0.1")
	require.NoError(t, err)
	require.NotEqual(t, first, again, "it is in use")
	require.Less(t, firstPort+portCount, 32768, "Linux hands out the ports from there on")
	_, err = Port("192.0.2.1")
	require.ErrorIs(t, err, syscall.EADDRNOTAVAIL)
}

func TestAwaitReportsAProcessThatHasEnded(t *testing.T) {
	for _, log := range []string{"", filepath.Join(t.TempDir(), "log")} {
		p, err := Start(exec.Command("sh", "-c", "echo first; echo last >&2; exit 3"), log)
		require.NoError(t, err)
		err = Await(t.Context(), time.Minute, func() error { return errors.New("not ready") }, p)
		require.ErrorContains(t, err, "has ended with exit status 3: last")
		require.Equal(t, "first\nlast\n", p.String())
	}
}

func TestAwaitChecksOnceMoreAfterAStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checks := 0
		err := Await(t.Context(), time.Second, func() error {
			time.Sleep(time.Hour)
			checks++
			return fmt.Errorf("check %d", checks)
		})
		require.EqualError(t, err, "after 1s: check 2")
	})
}
