// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sensors

import (
	"bufio"
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unique"

	"ferrite/node"
)

// samples are the newest values of one machine. Equal strings are shared by all machines and rounds.
type samples struct {
	name, uuid, instance string
	at                   time.Time
	health               string // one of node.HealthStates, "" = not known
	all                  []sample
	missing              []string // records that could not be read
}

type sample struct {
	metric unique.Handle[string]
	labels unique.Handle[string] // all but those of the node, each behind a comma
	value  float64
}

// readingSample is a sample with the labels that the exporter gives IPMI sensors.
func readingSample(metric, entity, sensor, status string, value float64) sample {
	labels := `,entity_id="` + escape(entity) + `",sensor_id="` + escape(sensor) + `"`
	if status != "" {
		labels += `,status="` + escape(status) + `"`
	}
	return sample{unique.Make(metric), unique.Make(labels), value}
}

// newSamples keeps what ironic-prometheus-exporter would show, and the machine's health. sorted holds the wanted sensors of read.
func newSamples(n *node.Node, at time.Time, sorted map[string]map[string]map[string]string, read node.Sensors) *samples {
	x := &samples{name: n.Name, uuid: n.UUID, instance: n.InstanceUUID, at: at}
	if health := read.Health(at); health != nil {
		x.health = health.State
	}
	x.instance = cmp.Or(x.instance, n.UUID)
	for kind, entries := range sorted {
		for id, fields := range entries {
			if name, value, ok := gauge(kind, id, fields["Sensor Reading"]); ok {
				x.all = append(x.all, readingSample(name, fields["Entity ID"], id, fields["Status"], value))
			} else if name, value, ok := redfishGauge(kind, fields); ok {
				x.all = append(x.all, readingSample(name, fields["physical_context"], id, fields["health"], value))
			}
			x.all = append(x.all, exporterSamples(kind, id, fields, read.Extra)...)
		}
	}
	slices.SortFunc(x.all, func(a, b sample) int { return strings.Compare(a.labels.Value(), b.labels.Value()) })
	return x
}

const payloadTime = "baremetal_last_payload_timestamp_seconds"

// HealthMetric reports the worst state of a machine's sensors; the exporter has no equivalent.
const HealthMetric = "ferrite_node_health"

// ServeHTTP is GET /metrics/sensors: every machine's sensors under the names of ironic-prometheus-exporter. A nil Collector serves an empty page.
func (s *Collector) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	if s == nil {
		return
	}
	s.mu.Lock()
	nodes := slices.SortedFunc(maps.Values(s.newest), func(a, b *samples) int { return strings.Compare(a.uuid, b.uuid) })
	s.mu.Unlock()
	type line struct {
		of *samples
		at int
	}
	byMetric := map[string][]line{}
	for _, x := range nodes {
		for i := range x.all {
			m := x.all[i].metric.Value()
			byMetric[m] = append(byMetric[m], line{x, i})
		}
	}
	out := bufio.NewWriter(w)
	defer func() { _ = out.Flush() }()
	if s.cfg.Conductor {
		s.writeFigures(out)
	}
	head := func(name, help string) { _, _ = fmt.Fprintf(out, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name) }
	if len(nodes) > 0 {
		head(payloadTime, "Timestamp of the last received payload")
	}
	for _, x := range nodes {
		_, _ = out.WriteString(payloadTime + "{" + x.labels() + "} " + strconv.FormatInt(x.at.Unix(), 10) + "\n")
	}
	writeHealth(out, nodes)
	for _, metric := range slices.Sorted(maps.Keys(byMetric)) {
		head(metric, "Sensors of machines as their BMCs report them, under the name that ironic-prometheus-exporter gives them.")
		for _, l := range byMetric[metric] {
			x := l.of.all[l.at]
			_, _ = out.WriteString(metric + "{" + l.of.labels() + x.labels.Value() + "} " + strconv.FormatFloat(x.value, 'g', -1, 64) + "\n")
		}
	}
}

// writeHealth appends each machine's overall sensor health.
func writeHealth(out *bufio.Writer, nodes []*samples) {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(x *samples) bool { return x.health == "" })
	if len(nodes) > 0 {
		_, _ = fmt.Fprintf(out, "# HELP %s The worst that a machine's sensors say: 0 ok, 1 warning, 2 critical.\n# TYPE %[1]s gauge\n", HealthMetric)
	}
	for _, x := range nodes {
		_, _ = out.WriteString(HealthMetric + "{" + x.labels() + "} " + strconv.Itoa(slices.Index(node.HealthStates(), x.health)) + "\n")
	}
}

func (x *samples) labels() string {
	return `node_name="` + escape(x.name) + `",node_uuid="` + escape(x.uuid) + `",instance_uuid="` + escape(x.instance) + `"`
}

// escape escapes a label value.
func escape(s string) string { return labelEscapes.Replace(s) }

var labelEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)
