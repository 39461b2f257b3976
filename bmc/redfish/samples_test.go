// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stmcginnis/gofish"
	"github.com/stmcginnis/gofish/schemas"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/node"
)

// sample serves a vendor's resources from testdata, independently of the simulator, and logs the changes that it is sent.
type sample struct {
	*rig
	url string

	mu       sync.Mutex
	tree     object          // by path
	refusals []refusalSample // answers to the next changes
	log      []string
}

type refusalSample struct {
	Status int
	Body   any
}

func newSample(t *testing.T, vendor string) *sample {
	s := &sample{tree: parse(string(must(os.ReadFile("testdata/" + vendor + ".json"))))}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.url, s.rig = server.URL, &rig{driver: newDriver(t), t: t, n: nodeAt(server.URL)}
	s.n.UUID, s.n.DriverInfo["redfish_auth_type"] = "U", "basic"
	return s
}

func (s *sample) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.Method != http.MethodGet {
		s.change(w, r)
		return
	}
	found := s.tree[r.URL.Path]
	for p := range s.tree { // the samples leave out the collections of their single slots
		if found == nil && path.Dir(p) == r.URL.Path {
			found = object{"Members": []object{{"@odata.id": p}}}
		}
	}
	if found == nil {
		w.WriteHeader(http.StatusNotFound)
	}
	json.NewEncoder(w).Encode(found)
}

func (s *sample) change(w http.ResponseWriter, r *http.Request) {
	body := string(must(io.ReadAll(r.Body)))
	line := fmt.Sprintln(r.Method, r.URL.Path, r.Header.Get("If-Match"), body)
	s.log = append(s.log, strings.NewReplacer("/redfish/v1/", "", "BootSourceOverride", "").Replace(strings.Join(strings.Fields(line), " ")))
	if len(s.refusals) == 0 {
		s.apply(r, body)
		w.WriteHeader(http.StatusNoContent)
		return
	}
	w.WriteHeader(s.refusals[0].Status)
	json.NewEncoder(w).Encode(s.refusals[0].Body)
	s.refusals = s.refusals[1:]
}

// apply makes a PATCH or a change of media show in the tree.
func (s *sample) apply(r *http.Request, body string) {
	at, action, _ := strings.Cut(r.URL.Path, "/Actions/")
	switch o := s.tree.Object(at); {
	case o == nil:
	case r.Method == http.MethodPatch:
		merge(o, parse(body))
	case strings.HasPrefix(action, "VirtualMedia."):
		o["Inserted"] = strings.HasSuffix(action, "InsertMedia")
	}
}

func merge(into, from object) {
	for key, value := range from {
		if into.Object(key) != nil && from.Object(key) != nil {
			merge(into.Object(key), from.Object(key))
		} else {
			into[key] = value
		}
	}
}

// action is something that a test does to a sample.
type action func(*sample) error

// run stops at the first error, and returns the changes that were sent.
func (s *sample) run(actions ...action) (log []string, err error) {
	for _, do := range actions {
		if err = do(s); err != nil {
			break
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log, err
}

func arrange(change func(*sample)) action {
	return func(s *sample) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		change(s)
		return nil
	}
}

func info(key string, value any) action {
	return arrange(func(s *sample) { s.n.DriverInfo[key] = value })
}

// edit sets properties of a resource, which it adds if necessary.
func edit(path, properties string) action {
	return arrange(func(s *sample) {
		o := map[string]any{"@odata.id": "/redfish/v1/" + path}
		maps.Copy(o, s.tree.Object("/redfish/v1/"+path))
		maps.Copy(o, parse(properties))
		s.tree["/redfish/v1/"+path] = o
	})
}

func refusing(r refusalSample) action {
	return arrange(func(s *sample) { s.refusals = append(s.refusals, r) })
}

func booting(device string, persistent bool) action {
	return func(s *sample) error {
		return bmctest.ErrorOf(s.SetBootDevice(s.t.Context(), s.n, device, persistent, permit))
	}
}

func switching(a bmc.Action) action {
	return func(s *sample) error { return s.SetPower(s.t.Context(), s.n, a, permit) }
}

func inserting(s *sample) error {
	return s.AttachMedia(s.t.Context(), s.n, node.MediaCD, "https://h/a.iso", permit)
}

func ejecting(s *sample) error { return s.DetachMedia(s.t.Context(), s.n, nil, permit) }

func TestSampleRequests(t *testing.T) {
	t.Parallel()
	const hpeSlot = "POST Managers/1/VirtualMedia/2/Actions/VirtualMedia."
	for _, row := range []struct {
		vendor string
		do     []action
		want   string
	}{
		{"ami", []action{booting("pxe", false)}, `PATCH Systems/Host/SD "1700000099" {"Boot":{"Enabled":"Once","Mode":"UEFI","Target":"Pxe"}}`},
		{"ami", []action{switching(bmc.Off)}, `POST Systems/Host/Actions/ComputerSystem.Reset {"ResetType":"ForceOff"}`},
		{"dell", []action{booting("pxe", false)}, `PATCH Systems/System.Embedded.1 {"Boot":{"Enabled":"Once","Target":"Pxe"}}`},
		{"hpe", []action{booting("disk", true)}, `PATCH Systems/1 W/"0A0B0C0D" {"Boot":{"Enabled":"Continuous","Target":"Hdd"}}`},
		{"hpe", []action{inserting}, hpeSlot + `InsertMedia {"Image":"https://h/a.iso"}`},
		{"hpe", []action{info(keyTransport, "https"), inserting}, hpeSlot + `InsertMedia {"Image":"https://h/a.iso","TransferProtocolType":"HTTPS"}`},
		{"hpe", []action{
			edit("Managers/1/VirtualMedia/2", `{"Inserted":true}`), edit("Systems/1/Media/1", `{}`),
			edit("Systems/1", `{"VirtualMedia":{"@odata.id":"/redfish/v1/Systems/1/Media"}}`), refusing(refusalSample{Status: 415}), ejecting,
		}, hpeSlot + "EjectMedia\n" + hpeSlot + "EjectMedia {}"},
		{"lenovo", []action{booting("disk", true)}, `PATCH Systems/1 "1a2b3c4d5e" {"Boot":{"Enabled":"Once","Target":"Hdd"}}`},
		{"lenovo", []action{inserting}, `PATCH Systems/1/VirtualMedia/EXT1 "77" {"Image":"https://h/a.iso","Inserted":true,"WriteProtected":true}`},
		{"supermicro", []action{booting("cdrom", false)}, `PATCH Systems/1 "00112233" {"Boot":{"Enabled":"Once","Target":"UsbCd"}}`},
	} {
		equal(t, row.vendor, strings.Join(must(newSample(t, row.vendor).run(row.do...)), "\n"), row.want)
	}
}

// gofish reads through net/http.
func TestSamplesReadAsInGofish(t *testing.T) {
	t.Parallel()
	for vendor, id := range map[string]string{"ami": "Host", "dell": "System.Embedded.1", "hpe": "1", "lenovo": "1", "supermicro": "1"} {
		s := newSample(t, vendor)
		client := must(gofish.Connect(gofish.ClientConfig{Endpoint: s.url, HTTPClient: &http.Client{Transport: &http.Transport{}}, NoModifyTransport: true}))
		system := must(schemas.GetComputerSystem(client, "/redfish/v1/Systems/"+id))
		equal(t, vendor, poll(s.handle()), reading{state: node.PowerState("power " + strings.ToLower(string(system.PowerState)))})
		equal(t, "vendor", must(s.Vendor(t.Context(), s.n)), vendor)
	}
}

// The samples about logins and licences are faults of the simulator, see TestCommandsSurviveFaults.
func TestSampleRefusals(t *testing.T) {
	t.Parallel()
	var all []refusalSample
	ok(t, json.Unmarshal(must(os.ReadFile("testdata/errors.json")), &all))
	for mark, row := range map[string]struct {
		do       action
		requests int
		later    string // in an error that the actor retries; "" = the call succeeds
	}{
		"SYS518":                         {booting("pxe", false), 2, ""},
		"UnableToModifyDuringSystemPOST": {booting("pxe", false), 2, ""},
		"PreconditionHeaderMissing":      {booting("pxe", false), 2, ""},
		"PreconditionFailed":             {booting("pxe", false), 2, ""},
		"ActionParameterMissing":         {inserting, 2, ""},
		"InvalidOperationForSystemState": {switching(bmc.Off), 1, ""},
		"ActionParameterValueConflict":   {switching(bmc.On), 1, "conflicts with the present state"},
		"InternalError":                  {switching(bmc.On), 1, "An object where a list belongs"},
		"proxy error":                    {switching(bmc.On), 1, "unknown error"},
	} {
		i := slices.IndexFunc(all, func(r refusalSample) bool { return strings.Contains(fmt.Sprint(r.Body), mark) })
		log, err := newSample(t, "hpe").run(refusing(all[i]), row.do)
		b, _ := errors.AsType[*bmc.Error](err)
		equal(t, mark, []any{len(log), err != nil, b != nil && b.Later}, []any{row.requests, row.later != "", row.later != ""})
		says(t, err, row.later)
	}
}
