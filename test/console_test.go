// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/testkit/testwait"
)

// N4: a user types in a real terminal, through a conductor that does not own the node, while the owner is killed.
func TestConsoleSurvivesItsOwner(t *testing.T) {
	t.Parallel()
	f, e := newFarm(t, 1), newEnsemble(t, 3)
	f.put(0, map[string]any{"power": "on"})
	var owner *site
	testwait.Until(t, "an open line", func() bool { // both requests may be repeated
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
	screen := &launch.Buffer{}
	go func() { _, _ = io.Copy(screen, keyboard) }()
	defer func() { t.Log(screen) }()
	cli := runOn(t, line, binary, []string{"NO_COLOR=1"}, "console", "n1", "--api", api)
	testwait.Until(t, "a raw terminal", func() bool { return strings.Contains(screen.String(), "&. leaves") })
	typed := 0
	typeUntil := func(pattern string) {
		re := regexp.MustCompile(pattern)
		testwait.Until(t, pattern, func() bool {
			typed++
			fmt.Fprintf(keyboard, "echo k%d.\r", typed)
			time.Sleep(50 * time.Millisecond)
			return re.MatchString(screen.String())
		})
	}
	typeUntil(`(?s)(\nk\d+\..*){5}`)
	watcher := run(t, "console", "n1", "--read-only", "--api", owner.api+","+api) // it loses its own conductor
	testwait.Until(t, "a second viewer", func() bool { return strings.Contains(watcher.out.String(), "echo k") })
	owner.p.kill()
	typeUntil(`(?s)took over from ` + owner.name() + `.*(\nk\d+\..*){5}`)
	testwait.Until(t, "its reconnection", func() bool { return strings.Contains(watcher.out.String(), "took over from "+owner.name()) })
	fmt.Fprint(keyboard, "&.")
	assert.Zero(t, cli.exit())

	assert.NotContains(t, screen.String(), "reconnecting")
	r, err := http.Get(fmt.Sprintf("http://%s/bmcs/0/console", f.control))
	require.NoError(t, err)
	defer r.Body.Close()
	var machine struct{ Typed string }
	require.NoError(t, json.NewDecoder(r.Body).Decode(&machine))
	var numbers []int
	for _, m := range regexp.MustCompile(`echo k(\d+)\.`).FindAllStringSubmatch(machine.Typed, -1) {
		k, err := strconv.Atoi(m[1])
		require.NoError(t, err)
		numbers = append(numbers, k)
	}
	assert.GreaterOrEqual(t, len(numbers), 10)
	assert.IsIncreasing(t, numbers, "nothing is typed twice or out of order")
	for flag, want := range map[string]string{"--log": "anything that " + owner.name() + " recorded is missing", "--grep=^k": "Z k"} {
		testwait.Until(t, want, func() bool {
			out, _ := command(t, "console", "n1", flag, "--api", api)
			return strings.Contains(out, want)
		})
	}
}
