// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/fact"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// storedThing is a name in one of the places that the first column of the manual's table names.
type storedThing struct{ place, name string }

// The places of stored things.
const (
	inFolder  = "file"
	inState   = "key"
	asKind    = "record"
	asSetting = "setting"
)

const unlisted = `these need a row with their format under "What is stored" in docs/development/FORMATS.md; a setting needs one in package fact`

// storedTable is the manual's table. Its names are patterns: * is any text without a slash, and a final slash covers all that follows.
type storedTable []storedThing

// storedThings reads the table, and requires a current format of each row. The settings come from their declarations.
func storedThings(t *testing.T) (table storedTable) {
	t.Helper()
	page, err := os.ReadFile("../docs/development/FORMATS.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "\n## What is stored\n")
	section, _, _ = strings.Cut(section, "\n## ")
	formats := []string{"disposable", "its own, 1", fmt.Sprintf("`folder` %d", datadir.NewestFormat)}
	for name, number := range state.Formats() {
		formats = append(formats, fmt.Sprintf("`%s` %d", name, number))
	}
	rows := regexp.MustCompile(`(?m)^\| (\w+) \| (.*) \| .* \| (.*) \|$`).FindAllStringSubmatch(section, -1)
	require.NotEmpty(t, rows)
	quoted := regexp.MustCompile("`([^`]+)`")
	for _, row := range rows[1:] {
		require.Contains(t, formats, row[3], "the format of %s", row[2])
		for _, name := range quoted.FindAllStringSubmatch(row[2], -1) {
			table = append(table, storedThing{row[1], name[1]})
		}
	}
	for _, row := range fact.Settings {
		table = append(table, storedThing{asSetting, row.Key().ID})
	}
	return table
}

// covers reports whether a row's pattern stands for a thing. A thing whose name ends with a slash is a folder, or the beginning of keys.
func (row storedThing) covers(x storedThing) bool {
	want, have := strings.Split(row.name, "/"), strings.Split(x.name, "/")
	for i := range min(len(want), len(have)) {
		if want[i] == "" || have[i] == "" {
			return row.place == x.place
		}
		if matches, _ := path.Match(want[i], have[i]); !matches {
			return false
		}
	}
	return row.place == x.place && len(want) == len(have)
}

// lacks returns the things that no row covers.
func (table storedTable) lacks(things []storedThing) (missing []storedThing) {
	for _, x := range things {
		if x.place == inFolder {
			x.name = strings.TrimSuffix(x.name, ".tmp") // any file while it is written
		}
		if !slices.ContainsFunc(table, func(row storedThing) bool { return row.covers(x) }) && !slices.Contains(missing, x) {
			missing = append(missing, x)
		}
	}
	return missing
}

// storedIn returns the files and folders of a stopped conductor, and the keys of its state.
func storedIn(t *testing.T, dir string) (things []storedThing) {
	t.Helper()
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if e.IsDir() {
			name += "/"
		}
		things = append(things, storedThing{inFolder, name})
		return nil
	}))
	inUse, err := datadir.Folder(dir).StateInUse()
	require.NoError(t, err)
	store, err := storage.Open(inUse, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	defer func() { require.NoError(t, store.Close()) }()
	v := store.View()
	defer v.Close()
	require.NoError(t, v.Scan(nil, nil, func(key []byte, _ func() ([]byte, error)) (bool, error) {
		things = append(things, storedThing{inState, string(key[:1])})
		if key[0] == state.KeyRecord {
			things = append(things, recordThing(persistence.Kind(key[1]), string(key[2:])))
		}
		return true, nil
	}))
	return things
}

// recordThing names a record by its kind, and a setting by its key. Later kinds are stored as settings named kind/NUMBER/ID.
func recordThing(kind persistence.Kind, id string) storedThing {
	var later persistence.Kind
	if _, err := fmt.Sscanf(id, "kind/%d/", &later); err == nil && kind == persistence.KindSetting {
		kind = later
	}
	switch {
	case kind == persistence.KindSetting:
		return storedThing{asSetting, id}
	case kind.Known():
		return storedThing{asKind, kind.Info().Name}
	}
	return storedThing{asKind, strconv.Itoa(int(kind))}
}

func TestStoredTableLacksWhatIsNotListed(t *testing.T) {
	strangers := []storedThing{
		{inFolder, "new"},
		{inFolder, "new/"},
		{inFolder, "wal/new"},
		{inFolder, "LOCK/"},
		{inFolder, "agreed"},
		{inState, "z"},
		recordThing(persistence.KindSetting, "new"),
		recordThing(persistence.KindSetting, "kind/200/id"),
	}
	assert.Equal(t, strangers, storedThings(t).lacks(strangers))
}

// A later format of entries, records or backups is one of the folder, too: this version would otherwise meet it only halfway into a start.
func TestStoredFormatsAreThoseOfTheFolder(t *testing.T) { // L1
	ofFolder := map[int]map[string]int{
		1: {"log": 3, "record": 1, "value": 2, "backup": 3},
		2: {"log": 3, "record": 1, "value": 3, "backup": 3},
		3: {"log": 3, "record": 1, "value": 3, "backup": 3},
		4: {"log": 3, "record": 1, "value": 3, "backup": 3},
		5: {"log": 3, "record": 1, "value": 3, "backup": 3},
		6: {"log": 3, "record": 1, "value": 3, "backup": 3},
		7: {"log": 3, "record": 1, "value": 3, "backup": 3},
		8: {"log": 3, "record": 1, "value": 3, "backup": 3},
	}
	assert.Equal(t, ofFolder[datadir.NewestFormat], state.Formats())
}

// Three conductors inspect and deploy a machine, record a console and compact. The manual lists all that they store.
func TestStoredThingsOfAClusterAreListed(t *testing.T) { // L1
	t.Parallel()
	port := fmt.Sprintf(":%d", freePort(t, "tcp"))
	x := &expedition{yard: newYard(t, "", func(*site) []string { return nil }, yardSize, "--redfish", port, "--redfish-plain", "--redfish-vendor", "dell")}
	v := x.enrollInspected(port, x.all[0])
	drive, _ := driveOf(1)
	x.begin(v, map[string]any{"target": "active", "configdrive": drive})
	x.arrives(v, journey{to: "active"})
	x.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "serial", "driver": "ipmi", "console_interface": "ipmitool-socat", "driver_info": x.farm.driverInfo(0)})
	x.must(http.StatusAccepted, "PUT", "/v1/nodes/serial/states/console", map[string]any{"enabled": true})
	x.await("serial", map[string]any{"console_enabled": true})
	x.must(http.StatusAccepted, "PUT", "/v1/nodes/serial/states/power", map[string]any{"target": "power on"})
	testwait.Until(t, "a recording", func() bool {
		return slices.ContainsFunc(x.all, func(s *site) bool {
			found, _ := filepath.Glob(filepath.Join(s.dir, "console", "*", "*"))
			return len(found) > 0
		})
	})
	must(t, "MB", "compact", "--api", x.all[0].api)

	var things []storedThing
	for _, s := range x.all {
		s.ends()
		things = append(things, storedIn(t, s.dir)...)
	}
	require.Subset(t, things, []storedThing{{inFolder, "FORMAT"}, {inState, "p"}, {asKind, "inventory"}, {asSetting, "formats"}})
	assert.Empty(t, storedThings(t).lacks(things), unlisted)
}
