// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

// treeRig serves resources by path and query, or else by path. A number stands for a failure with that status.
func treeRig(t *testing.T, resources map[string]any) (*rig, *atomic.Int32) {
	requests := new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		found, ok := resources[r.URL.RequestURI()]
		if !ok {
			found = resources[r.URL.Path]
		}
		switch found := found.(type) {
		case string:
			fmt.Fprint(w, strings.NewReplacer("<", `{"@odata.id":"`, ">", `"}`).Replace(found))
		case int:
			w.WriteHeader(found)
		default:
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(server.Close)
	r := &rig{driver: newDriver(t), t: t, n: nodeAt(server.URL)}
	r.n.UUID, r.n.DriverInfo["redfish_auth_type"] = "U", "basic"
	return r, requests
}

// smallTree is a running machine with one drive and one card. <path> is a link.
func smallTree(changes map[string]any) map[string]any {
	all := map[string]any{
		"/redfish/v1/": `{"Systems":</Systems>,"Chassis":</Chassis>,"ProtocolFeaturesSupported":{"ExpandQuery":{"NoLinks":true}}}`,
		"/Systems":     `{"Members":[</s>]}`,
		"/s": `{"PowerState":"On","Boot":{},"MemorySummary":{"TotalSystemMemoryGiB":1},"ProcessorSummary":{"Model":"AMD EPYC 7763   "},"Storage":</Storage>,
			"EthernetInterfaces":</Cards>,"Links":{"Chassis":[</c>]},"Actions":{"#ComputerSystem.Reset":{"target":"/reset"}}}`,
		"/Storage": `{"Members":[</st>]}`, "/st": `{"Drives":[</d>],"Volumes":</Volumes>}`, "/d": `{"CapacityBytes":107374182400}`,
		"/Cards": `{"Members":[</e1>]}`, "/e1": `{"MACAddress":"00:11:22:00:00:01"}`,
		"/Chassis": `{"Members":[</c>]}`, "/c": `{"Id":"c"}`,
	}
	for path, v := range changes {
		all[path] = v
	}
	all["/redfish/v1"] = all["/redfish/v1/"]
	return all
}

func (r *rig) inspection() *node.Inspection {
	r.t.Helper()
	l, err := r.flow("inspect.inspect_hardware", `{}`)
	ok(r.t, err)
	return l.Inspection
}

func TestLinksToTheBMCGetNoPort(t *testing.T) {
	r, _ := treeRig(t, smallTree(map[string]any{
		"/Cards": `{"Members":[</e1>,</e2>,</e3>,</e4>]}`,
		"/e2":    `{"Id":"usb0","MACAddress":"0a:00:00:00:00:02","Links":{"HostInterface":</h>}}`,
		"/e3":    `{"Id":"ToManager","MACAddress":"0a:00:00:00:00:03"}`,
		"/e4":    `{"Id":"4","MACAddress":"00:00:00:00:00:00","PermanentMACAddress":"B0:3A:F2:B6:05:9F"}`,
	}))
	want := []node.NIC{{Address: "00:11:22:00:00:01", PXE: true}}
	equal(t, "cards", r.inspection().NICs, want)
	equal(t, "cards before the agent boots", must(r.flow("management."+node.StepListCards, `{}`)).Inspection.NICs, want)
}

func TestInspectionKeepsWhatItCouldRead(t *testing.T) {
	off := strings.Replace(smallTree(nil)["/s"].(string), `"On"`, `"Off"`, 1)
	for name, c := range map[string]struct {
		changes map[string]any
		localGB any
		missing string
	}{
		"everything":             {nil, 99.0, ""},
		"unlicensed volumes":     {map[string]any{"/Volumes": 403}, nil, "volumes: "},
		"a garbled drive":        {map[string]any{"/d": `{"Capa`}, nil, "disks: "},
		"no storage while off":   {map[string]any{"/s": off, "/Storage": `{"Members":[]}`}, nil, "while the machine is off"},
		"no drives while off":    {map[string]any{"/s": off, "/st": `{"StorageControllers":[{}]}`}, nil, "while the machine is off"},
		"no storage while on":    {map[string]any{"/Storage": `{"Members":[]}`}, nil, "disks: "},
		"a drive without a size": {map[string]any{"/d": `{"CapacityBytes":null}`}, nil, "disks: "},
		"no controller":          {map[string]any{"/st": `{"Drives":[]}`}, nil, "disks: "},
		"an empty controller":    {map[string]any{"/st": `{"StorageControllers":[{}]}`}, 0.0, ""},
		"one refused card":       {map[string]any{"/Cards": `{"Members":[</e0>,</e1>]}`, "/e0": 403}, 99.0, "network cards: "},
	} {
		r, _ := treeRig(t, smallTree(c.changes))
		x := r.inspection()
		equal(t, name, []any{x.Properties["local_gb"], x.Properties["memory_mb"], x.Properties["cpu_arch"], len(x.NICs), len(x.Missing) > 0},
			[]any{c.localGB, 1024.0, "x86_64", 1, c.missing != ""})
		says(t, x.Missing, c.missing)
	}
	r := newRig(t, "supermicro")
	ok(t, r.bmc.SetFault(simredfish.NoStorageLicense))
	x := r.inspection()
	equal(t, "properties", fmt.Sprint(x.Properties), "map[cpu_arch:x86_64 memory_mb:65536]")
	says(t, x.Missing, "Not licensed")
}

func TestArchitectureFromTheModel(t *testing.T) {
	r := newRig(t, "ami")
	ok(t, r.bmc.SetFault(simredfish.Subsystems))
	equal(t, "cpu_arch", r.inspection().Properties["cpu_arch"], any("aarch64"))
}

func TestPlaceholdersAreNoValues(t *testing.T) {
	r := newRig(t, "hpe")
	ok(t, r.bmc.SetFault(simredfish.EmptySockets))
	equal(t, "neighbours", r.inspection().PluginData["parsed_lldp"], nil)
	all := must(r.Sensors(t.Context(), r.n)).All
	s := all[slices.IndexFunc(all, func(s node.Sensor) bool { return s.Name == "CPU3 Temp" })]
	equal(t, "an absent sensor", []any{s.Known, s.Reason, strings.Contains(fmt.Sprint(s.Fields), "reading")}, []any{false, "the part is absent", false})
}

func TestNeighboursOfAdaptersWithTheSamePortNumbers(t *testing.T) {
	r, _ := treeRig(t, smallTree(map[string]any{
		"/c": `{"NetworkAdapters":</A>}`, "/A": `{"Members":[</a>,</b>]}`, "/a": `{"Id":"a","Ports":</P>}`, "/b": `{"Id":"b","Ports":</P>}`,
		"/P": `{"Members":[</p>]}`, "/p": `{"Id":"1","Ethernet":{"LLDPReceive":{"PortId":"Eth7","ManagementVlanId":4095}}}`,
	}))
	equal(t, "neighbours", fmt.Sprint(r.inspection().PluginData["parsed_lldp"]), "map[1:map[switch_port_id:Eth7] b/1:map[switch_port_id:Eth7]]")
}

func readings(all node.Sensors) (lines []string) {
	for _, s := range all.All {
		if s.Type != "Drive" {
			lines = append(lines, strings.TrimSpace(fmt.Sprintln(s.Type, s.ID, s.Value, s.Unit, s.Judge())))
		}
	}
	return lines
}

func TestNewerSensorResourcesOfAllChassis(t *testing.T) {
	r := newRig(t, "ami")
	ok(t, r.bmc.SetFault(simredfish.Subsystems))
	r.host.SetPower(true)
	all := must(r.Sensors(t.Context(), r.n))
	equal(t, "sensors", readings(all), []string{
		"Temperature Inlet_Temp@Self 21 degrees C ok", "Temperature Riser_Temp@Self 0", "Fan Tach_1@Self 5400 RPM ok", "Voltage P12V@Self 12.1 Volts ok",
		"Fan Fan2@Self 45 Percent ok", "Power PSU1:PowerSubsystem@Self 180 Watts ok", "Temperature GPU_Temp@GPU_0 55 degrees C ok",
	})
	equal(t, "the rest", []any{all.All[0].Limits["Upper critical"], node.HealthOf(all.All, time.Time{}).State, len(all.Missing)}, []any{42.0, "ok", 0})
	says(t, all.All[0].Fields, "reading_celsius 21")
}

func TestSensorsInOneAnswerOrOneByOne(t *testing.T) {
	const fan = `{"@odata.id":"/f","Id":"f","ReadingUnits":"RPM","Reading":0,"Status":{"Health":"OK"}}`
	for name, c := range map[string]struct{ expanded, single any }{
		"expanded": {`{"Members":[` + fan + `]}`, 403}, "ignored": {`{"Members":[</f>]}`, fan}, "refused": {400, fan},
	} {
		r, _ := treeRig(t, smallTree(map[string]any{
			"/c": `{"Id":"c","Sensors":</Sensors>,"ThermalSubsystem":</T>}`, "/Sensors": `{"Members":[</f>]}`, "/Sensors?$expand=.": c.expanded, "/f": c.single,
			"/T": `{"Fans":</Fans>}`, "/Fans": `{"Members":[</bay>]}`, "/bay": `{"Id":"f","Status":{"Health":"Critical"}}`,
		}))
		equal(t, name, readings(must(r.Sensors(t.Context(), r.n))), []string{"Fan f@c 0 RPM critical"})
	}
}

func TestSensorsOfAnotherBladeAreLeftOut(t *testing.T) {
	tree := smallTree(map[string]any{
		"/Systems": `{"Members":[</s>,</other>]}`, "/Chassis": `{"Members":[</c>,</inner>,</theirs>]}`,
		"/c": `{"Id":"c","Links":{"Contains":[</inner>,</theirs>]}}`, "/inner": `{"Id":"inner","Thermal":</t>,"Links":{"Contains":[</c>]}}`,
		"/theirs": `{"Id":"theirs","Thermal":</t>,"Links":{"ComputerSystems":[</other>]}}`, "/t": `{"Fans":[{"MemberId":"0","Reading":1}]}`,
	})
	tree["/other"] = tree["/s"]
	r, _ := treeRig(t, tree)
	r.n.DriverInfo["redfish_system_id"] = "/s"
	equal(t, "sensors", readings(must(r.Sensors(t.Context(), r.n))), []string{"Fan 0@inner 1 RPM ok"})
}

func TestDrivesOfOneNameKeepTheirOwnSensors(t *testing.T) {
	r, _ := treeRig(t, smallTree(map[string]any{"/st": `{"Id":"st","Drives":[</d>,</d>]}`, "/d": `{"Name":"Drive"}`}))
	all := must(r.Sensors(t.Context(), r.n)).All
	equal(t, "ids", []string{all[0].ID, all[1].ID}, []string{"Drive:st@s", "Drive#2:st@s"})
}

func TestSuppliesThatNameTheirOutputDifferently(t *testing.T) {
	r, _ := treeRig(t, smallTree(map[string]any{"/c": `{"Id":"c","Power":</p>}`, "/p": `{"Id":"P","PowerSupplies":[{"MemberId":"0","PowerOutputWatts":329}]}`}))
	equal(t, "sensors", readings(must(r.Sensors(t.Context(), r.n))), []string{"Power 0:P@c 329 Watts ok"})
}

func TestFailingSensorsCostFewRequests(t *testing.T) {
	members := "</x>"
	for i := range 199 {
		members += fmt.Sprintf(",</x?%d>", i)
	}
	r, requests := treeRig(t, smallTree(map[string]any{"/c": `{"Sensors":</Sensors>}`, "/Sensors": `{"Members":[` + members + `]}`, "/x": 400}))
	says(t, must(r.Sensors(t.Context(), r.n)).Missing, "197 more were left out")
	if n := requests.Load(); n > 30 {
		t.Errorf("%d requests, wanted at most 30", n)
	}
	r, _ = treeRig(t, smallTree(nil))
	says(t, must(r.Sensors(t.Context(), r.n)).Missing, "no fan, temperature or power supply")
}

func TestCollectionsAreReadToTheirLastPage(t *testing.T) {
	for _, link := range []string{"?$skip=1", "Cards?$skip=1", "/Cards?$skip=1", "https://bmc.invalid/Cards?$skip=1"} {
		r, _ := treeRig(t, smallTree(map[string]any{
			"/Cards": `{"Members":[</e1>],"Members@odata.nextLink":"` + link + `"}`, "/Cards?$skip=1": `{"Members":[</e2>]}`, "/e2": `{"MACAddress":"00:11:22:00:00:02"}`,
		}))
		equal(t, link, len(r.inspection().NICs), 2)
	}
	r, _ := treeRig(t, smallTree(map[string]any{"/Storage": `{"Members":[</st>],"Members@odata.nextLink":"/gone"}`}))
	says(t, r.inspection().Missing, "page 2 of collection")

	r, _ = treeRig(t, smallTree(map[string]any{"/Cards": `{"Members":[</e1>],"Members@odata.count":1,"Members@odata.nextLink":"?$skip=1"}`}))
	equal(t, "cards of a BMC that ignores the query", len(r.inspection().NICs), 1)

	r, _ = treeRig(t, smallTree(map[string]any{
		"/redfish/v1/": `{"Systems":</Systems>,"Registries":</R>,"EventService":</E>}`, "/E": `{"Subscriptions":</S>}`,
		"/S": `{"Members":[</S/1>],"Members@odata.nextLink":"?p=2"}`, "/S?p=2": `{"Members":[</S/2>]}`, "/S/2": `{"Id":"2"}`,
		"/R": `{"Members":[</R/Base>],"Members@odata.nextLink":"?p=2"}`, "/R?p=2": `{"Members":[</R/Bios>]}`,
		"/R/Bios": `{"Location":[{"Uri":"/file"}]}`, "/file": `{"RegistryEntries":{"Attributes":[{"AttributeName":"A","DefaultValue":1}]}}`,
	}))
	ok(t, r.call(t.Context(), r.n, "test", nil, func(m *machine) error {
		equal(t, "registry entries", len(m.registry(object{"AttributeRegistry": "Bios.1"}).Defaults()), 1)
		_, err := m.getSubscription(object{"id": "2"})
		return err
	}))

	r = newRig(t, "ami")
	ok(t, r.bmc.SetFault(simredfish.Paged))
	says(t, r.inspection().Inventory, "count:32")
}

func TestAnInventoryHasTheAgentsTypesWhateverTheBMCSends(t *testing.T) {
	r, _ := treeRig(t, smallTree(map[string]any{
		"/s": `{"PowerState":"On","Boot":{},"MemorySummary":{"TotalSystemMemoryGiB":1},"Processors":</CPUs>,"Storage":</Storage>,"EthernetInterfaces":</Cards>,
			"SerialNumber":12345,"BiosVersion":"2.1"}`,
		"/CPUs": `{"Members":[</cpu>]}`, "/cpu": `{"InstructionSet":"x86-64","Model":7763,"MaxSpeedMHz":3500,"TotalThreads":8}`,
		"/st": `{"Drives":[</d>,</d2>,</d3>,</d4>]}`,
		"/d":  `{"Name":0,"CapacityBytes":"107374182400","MediaType":"HDD","SerialNumber":" S1 ","Model":"M","Manufacturer":"V"}`,
		"/d2": `{"MediaType":"SSD","CapacityBytes":1e30}`, "/d3": `{"RotationSpeedRPM":7200}`, "/d4": `{"CapacityBytes":"unknown"}`,
		"/e1": `{"Id":1,"MACAddress":"00:11:22:00:00:01","SpeedMbps":2500.4}`,
	}))
	found := r.inspection().Inventory
	for part, want := range map[string]string{
		"cpu":           `{"architecture":"x86_64","count":8,"frequency":"3500","model_name":"7763"}`,
		"disks":         `[{"model":"M","name":"0","rotational":true,"serial":"S1","size":107374182400,"vendor":"V"},{"rotational":false},{"rotational":true},{}]`,
		"interfaces":    `[{"mac_address":"00:11:22:00:00:01","name":"1","speed_mbps":2500}]`,
		"system_vendor": `{"firmware":{"version":"2.1"},"serial_number":"12345"}`,
	} {
		equal(t, part, string(must(json.Marshal(found[part]))), want)
	}
}
