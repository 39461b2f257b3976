// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// N4: a user types in a real terminal, through a conductor that does not own the node, while the owner is killed.
func TestConsoleSurvivesItsOwner(t *testing.T) {
	t.Parallel()
	f, e := newFarm(t, 1), newEnsemble(t, 3)
	f.put(0, map[string]any{"power": "on"})
	var owner *site
	until(t, "an open line", func() bool { // both requests may be repeated
		_, _, _ = e.ask("POST", "/v1/nodes", map[string]any{"name": "n1", "driver": "ipmi", "console_interface": "ipmitool-socat", "driver_info": f.driverInfo(0)})
		_, _, _ = e.ask("PUT", "/v1/nodes/n1/states/console", map[string]any{"enabled": true})
		_, doc, _ := e.ask("GET", "/v1/x/nodes/n1/console", nil)
		if i := slices.IndexFunc(e.all, func(s *site) bool { return s.name() == doc["conductor"] }); i >= 0 {
			owner = e.all[i]
		}
		return doc["state"] == "open"
	})
	e.await("n1", map[string]any{"console_enabled": true})
	api := e.others(owner)[0].api

	keyboard, line := terminal(t)
	screen := &lockedBuffer{}
	go func() { _, _ = io.Copy(screen, keyboard) }()
	defer func() { t.Log(screen) }()
	cli := runOn(t, line, binary, []string{"NO_COLOR=1"}, "console", "n1", "--api", api)
	until(t, "a raw terminal", func() bool { return strings.Contains(screen.String(), "&. leaves") })
	typed := 0
	typeUntil := func(pattern string) {
		re := regexp.MustCompile(pattern)
		until(t, pattern, func() bool {
			typed++
			fmt.Fprintf(keyboard, "echo k%d.\r", typed)
			time.Sleep(50 * time.Millisecond)
			return re.MatchString(screen.String())
		})
	}
	typeUntil(`(?s)(\nk\d+\..*){5}`)
	owner.p.kill()
	typeUntil(`(?s)took over from ` + owner.name() + `.*(\nk\d+\..*){5}`)
	fmt.Fprint(keyboard, "&.")
	assert.Zero(t, cli.exit())

	assert.NotContains(t, screen.String(), "reconnecting")
	var run []int
	for _, m := range regexp.MustCompile(`echo k(\d+)\.`).FindAllStringSubmatch(screen.String(), -1) {
		k, err := strconv.Atoi(m[1])
		require.NoError(t, err)
		run = append(run, k)
	}
	assert.IsIncreasing(t, run, "nothing is typed twice or out of order")
	for flag, want := range map[string]string{"--log": "anything that " + owner.name() + " recorded is missing", "--grep=^k": fmt.Sprintf(" k%d.", run[len(run)-2])} {
		until(t, want, func() bool {
			out, _ := command(t, "console", "n1", flag, "--api", api)
			return strings.Contains(out, want)
		})
	}
}
