// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestTheWayToAConsoleOverSSH(t *testing.T) { // S23
	for _, c := range []struct{ manager, published, neighbor, want string }{
		{"iLO 5", `null`, "", `port 2022, by "vsp" in the BMC's shell`},
		{"iLO 5", `{"Port":22,"ConsoleEntryCommand":"go"}`, "", `port 22, by "go" in the BMC's shell`},
		{"iLO 5", `{"ConsoleEntryCommand":"a\rb"}`, "", ""},
		{"OpenBmc", `null`, "", "port 2200, direct"},
		{"OpenBmc", `{"Port":22}`, "", ""}, // that login is the BMC's shell
		{"OpenBmc", `{"Port":2200,"ServiceEnabled":false}`, "", ""},
		{"OpenBmc", `{"Port":2200}`, `{"Port":2200}`, ""},
		{"OpenBmc", `{"Port":2201}`, `{"Port":2200}`, "port 2201, direct"},
		{"iLO 5", `null`, `null`, ""},
		{"Lenovo AMI", `null`, "", "port 2022, read-only"},
		{"other", `{"SharedWithManagerCLI":false}`, "", "port 2022, read-only"},
		{"iLO 5", `{"HotKeySequenceDisplay":"F12"}`, "", `port 2022, by "vsp" in the BMC's shell, read-only`},
		{"other", `{"Port":22}`, "", ""},
		{"other", `{"Port":22,"ConsoleEntryCommand":"go"}`, "", `port 22, by "go", read-only`},
	} {
		const system = `{"Boot":{},"Links":{"ManagedBy":[{"@odata.id":"/m"}]},"SerialConsole":{"SSH":%s}}`
		tree := map[string]string{
			"/redfish/v1/": `{"RedfishVersion":"1.17.0","Systems":{"@odata.id":"/s"}}`,
			"/s":           `{"Members":[{"@odata.id":"/s/1"},{"@odata.id":"/s/2"}]}`,
			"/s/1":         fmt.Sprintf(system, c.published),
			"/s/2":         `{"Name":"a baseboard"}`,
			"/m":           fmt.Sprintf(`{"Model":%q,"NetworkProtocol":{"@odata.id":"/n"}}`, c.manager),
			"/n":           `{"SSH":{"Port":2022}}`,
		}
		if c.neighbor != "" {
			tree["/s/2"] = fmt.Sprintf(system, c.neighbor)
		}
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, tree[r.URL.Path]) }))
		client := New(Defaults())

		way, err := client.SSHConsole(t.Context(), &node.Node{
			DriverInfo: map[string]any{"redfish_address": web.URL, "redfish_system_id": "/s/1"},
			Properties: map[string]any{"vendor": "dell"}, // a project may set that
		})
		client.Close(t.Context())
		web.Close()
		require.NoError(t, err, c)
		assert.Equal(t, c.want, strings.Join(way, ", "), c)
	}
}

func TestAnUnreadableNeighborDecidesNothing(t *testing.T) { // S23
	for _, c := range []struct {
		thirdPort    int // 0 = that machine cannot be read either
		passedBefore bool
		offered      bool
	}{{2202, false, true}, {2201, false, false}, {0, false, false}, {0, true, true}} {
		const system = `{"Boot":{},"SerialConsole":{"SSH":{"Port":%d}}}`
		tree := map[string]string{
			"/redfish/v1/": `{"RedfishVersion":"1.17.0","Systems":{"@odata.id":"/s"}}`,
			"/s":           `{"Members":[{"@odata.id":"/s/0"},{"@odata.id":"/s/1"},{"@odata.id":"/s/2"}]}`,
			"/s/1":         fmt.Sprintf(system, 2201),
		}
		if c.thirdPort != 0 {
			tree["/s/2"] = fmt.Sprintf(system, c.thirdPort)
		}
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if tree[r.URL.Path] == "" {
				w.WriteHeader(http.StatusNotFound)
			}
			fmt.Fprint(w, tree[r.URL.Path])
		}))
		n := &node.Node{DriverInfo: map[string]any{"redfish_address": web.URL, "redfish_system_id": "/s/1"}}
		if c.passedBefore {
			n.SSH = &node.SSHConsole{}
		}

		client := New(Defaults())
		way, err := client.SSHConsole(t.Context(), n)
		client.Close(t.Context())
		web.Close()
		assert.Equal(t, c.offered, way != nil && err == nil, "%v: %v", c, err)
	}
}
