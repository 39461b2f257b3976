// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence/archive"
)

// cleanSteps returns the member of a request with so many steps that do nothing, between others.
func cleanSteps(before string, count int, after string) string {
	steps := strings.Repeat(`{"interface":"bios","step":"cache_bios_settings"},`, count)
	return `,"clean_steps":[` + strings.TrimSuffix(before+steps+after, ",") + `]`
}

func (r flowRig) manageableFake(name string) {
	r.t.Helper()
	r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":"fake-hardware"}`, name))
	r.move(name, "manage", "", "manageable")
}

// storesSteps waits until a node's steps have left its record. The first long list begins the new formats, which takes a moment.
func (r flowRig) storesSteps(name string) (n *node.Node) {
	r.t.Helper()
	holder, _ := r.c.store.Holder("name/" + name)
	testwait.Until(r.t, "the steps of "+name+" to leave its record", func() bool { n, _ = r.c.store.Node(holder.ID); return n.StoredSteps != nil })
	return n
}

const holdStep = `{"interface":"deploy","step":"hold"},`

func TestStepsCostTheLogInProportionToTheirNumber(t *testing.T) { // L7
	slow.Test(t, "it commits a thousand steps")
	r := flowRig{t: t, c: start(t, settings(t))}
	r.manageableFake("n")
	r.move("n", "clean", cleanSteps(holdStep, 100, ""), "clean hold")
	r.storesSteps("n")
	r.move("n", "unhold", "", "manageable")
	logged := func(steps int) float64 {
		before := r.c.store.LogFigures().Bytes
		r.move("n", "clean", cleanSteps("", steps, ""), "manageable")
		return float64(r.c.store.LogFigures().Bytes - before)
	}
	short, long := logged(100), logged(1000)
	t.Logf("1,000 steps: %.0f bytes; 100 steps: %.0f bytes", long, short)
	assert.Less(t, long/short, 11.0)
}

func TestLongListContinuesAfterRestartAndRestore(t *testing.T) { // L6, L7
	slow.Test(t, "it starts real conductors")
	cfg := settings(t)
	cfg.Key = bytes.Repeat([]byte{7}, 32)
	r := flowRig{t: t, c: start(t, cfg)}
	const last = `{"interface":"bios","step":"apply_configuration","args":{"settings":[{"name":"Last","value":"reached"}]}},`
	steps := cleanSteps(strings.Repeat(`{"interface":"bios","step":"factory_reset"},`, 20)+holdStep, 100, last+holdStep+strings.Repeat(`{"interface":"bios","step":"factory_reset"},`, 10))
	for _, name := range []string{"held", "waiting"} {
		r.manageableFake(name)
	}
	r.move("held", "clean", steps, "clean hold")
	r.move("waiting", "clean", cleanSteps(`{"interface":"deploy","step":"wait"},`, 100, ""), "clean wait")
	r.storesSteps("held")
	r.storesSteps("waiting")
	var backup bytes.Buffer
	_, err := r.c.store.Backup(&backup)
	require.NoError(t, err)
	stop(t, r.c)

	continues := func() {
		r.c = start(t, cfg)
		r.want(202, "PUT", "nodes/held/states/provision", `{"target":"unhold"}`)
		r.settles("held", "clean hold")
		r.want(200, "GET", "nodes/held/bios", "", "reached")
		assert.Len(t, r.storesSteps("held").Paused.Steps, 11, "the second hold, and what follows it")
	}
	continues()
	stop(t, r.c)

	cfg.DataDir = t.TempDir()
	_, err = RestoreWith(bytes.NewReader(backup.Bytes()), archive.RestoreConfig{Dir: cfg.DataDir, Name: cfg.Name, Keys: [][]byte{cfg.Key}, Logger: cfg.Logger})
	require.NoError(t, err)
	continues()
	r.settles("waiting", "clean failed", "not continued")
	r.move("waiting", "manage", "", "manageable")
	r.move("held", "unhold", "", "manageable")
	backup.Reset()
	_, err = r.c.store.Backup(&backup)
	require.NoError(t, err)
	report, err := archive.CheckBackup(bytes.NewReader(backup.Bytes()), [][]byte{cfg.Key}, nil)
	require.NoError(t, err)
	require.NoError(t, report.Err())
	assert.Zero(t, report.Large, "the lists go with their flows")
}
