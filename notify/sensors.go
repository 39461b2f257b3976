// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"ferrite/node"
)

// DefaultSensorTopic is oslo.messaging's default of the topics of unversioned notifications, which sensor data is.
const DefaultSensorTopic = "notifications"

// allTypes is the value of [sensor_data]data_types that keeps everything.
const allTypes = "ALL"

// SensorEncoder turns sensor readings into Ironic's message hardware.<driver>.metrics (spec notifications.md section 5). Its fields
// must not change after the first use.
type SensorEncoder struct {
	Host   string   // publisher_id None.<Host>, as Ironic has it
	Format string   // Bare ("" too) or Oslo
	Topics []string // none = DefaultSensorTopic
	Types  []string // [sensor_data]data_types: types to send, in any case; none or ALL = every one
}

// Check reports the first invalid setting.
func (e *SensorEncoder) Check() error {
	for _, t := range e.Topics {
		if err := checkTopic(t); err != nil {
			return fmt.Errorf("topics of sensor data: %w", err)
		}
	}
	return nil
}

// Sorted groups sensor fields by type and id, as Ironic does: the type is cut to its first word, and the later of two sensors with
// one id wins.
func (e *SensorEncoder) Sorted(all []node.Sensor) map[string]map[string]map[string]string {
	out := map[string]map[string]map[string]string{}
	for i := range all {
		s := &all[i]
		kind, _, _ := strings.Cut(s.Type, " ")
		if !e.wants(kind) {
			continue
		}
		fields := make(map[string]string, len(s.Fields))
		for _, f := range s.Fields {
			fields[f.Name] = strings.TrimSpace(f.Value)
		}
		if out[kind] == nil {
			out[kind] = map[string]map[string]string{}
		}
		out[kind][s.ID] = fields
	}
	return out
}

// Payload completes sorted sensors where the machine has extra facts, as Redfish machines do: their numeric fields are JSON numbers.
func (e *SensorEncoder) Payload(sorted map[string]map[string]map[string]string, read node.Sensors) any {
	if read.Extra == nil {
		return sorted
	}
	out := map[string]any{}
	for kind := range sorted {
		out[kind] = map[string]any{}
	}
	for _, s := range read.All {
		fields := map[string]any{}
		for _, f := range s.Fields {
			if fields[f.Name] = f.Value; f.Number {
				fields[f.Name] = json.Number(f.Value)
			}
		}
		if ofType, wanted := out[s.Type].(map[string]any); wanted {
			ofType[s.ID] = fields
		}
	}
	if e.wants("Extra") {
		out["Extra"] = read.Extra
	}
	return out
}

func (e *SensorEncoder) wants(kind string) bool {
	return len(e.Types) == 0 || slices.ContainsFunc(e.Types, func(t string) bool {
		return strings.EqualFold(t, allTypes) || strings.EqualFold(t, kind)
	})
}

// Encode makes one packet per topic; sensors are those of Sorted or Payload. Each message has an id of its own: it is in no log.
func (e *SensorEncoder) Encode(n *node.Node, at time.Time, sensors any) ([]Packet, error) {
	return e.message("hardware."+n.Driver+".metrics", at, n.UUID, map[string]any{
		"node_uuid": n.UUID, "node_name": nullable(n.Name), "instance_uuid": nullable(n.InstanceUUID), "payload": sensors,
	})
}

// Figure is a conductor metric, under Ironic's name, in the form of Ironic's own collector. Its JSON is one of timer, gauge and
// counter.
type Figure struct {
	Count *uint64  `json:"count,omitempty"` // of timers and counters
	Sum   *float64 `json:"sum,omitempty"`   // of timers, in milliseconds
	Value *float64 `json:"value,omitempty"` // of gauges
	Type  string   `json:"type"`
}

// Timer returns a metric with a count and a total duration.
func Timer(count uint64, sum time.Duration) Figure {
	ms := float64(sum) / float64(time.Millisecond)
	return Figure{Count: &count, Sum: &ms, Type: "timer"}
}

// Gauge returns a metric with a current value.
func Gauge(v float64) Figure { return Figure{Value: &v, Type: "gauge"} }

// EncodeFigures encodes the conductor's metrics as ironic.metrics, one packet per topic.
func (e *SensorEncoder) EncodeFigures(at time.Time, figures map[string]Figure) ([]Packet, error) {
	return e.message("ironic.metrics", at, "", map[string]any{"hostname": e.Host, "payload": figures})
}

// message wraps a payload as Ironic's plain notifier does, with an id and a time inside and outside.
func (e *SensorEncoder) message(event string, at time.Time, about string, payload map[string]any) ([]Packet, error) {
	const inner = "2006-01-02T15:04:05.000000"
	payload["message_id"], payload["timestamp"], payload["event_type"] = uuid.NewString(), at.UTC().Format(inner), event+".update"
	id := uuid.NewString()
	body, err := json.Marshal(map[string]any{
		"message_id": id, "publisher_id": "None." + e.Host, "event_type": event, "priority": "INFO",
		"timestamp": at.UTC().Format(timestampLayout), "payload": payload,
	})
	if err != nil {
		return nil, fmt.Errorf("notify: %s of node %q: %w", event, about, err)
	}
	body = inFormat(e.Format, body)
	topics := e.Topics
	if len(topics) == 0 {
		topics = []string{DefaultSensorTopic}
	}
	var out []Packet
	for _, t := range topics {
		out = append(out, Packet{Subject: t + ".info." + event, ID: id, Node: about, Body: body})
	}
	return out, nil
}

func nullable(s string) any {
	if s == "" {
		return nil
	}
	return s
}

// casualPause is how long nothing is sent after a failure: best-effort messages are not worth waiting for.
const casualPause = 15 * time.Second

// Casual sends packets that bypass the log: at most once, and not at all for a while after the bus did not take one. It may be used
// from any goroutine.
type Casual struct {
	name string // of the receiver
	log  *slog.Logger
	life context.Context // of the connection: it outlives the caller who happened to make it
	end  context.CancelFunc

	mu    sync.Mutex // guards below
	bus   Bus
	until time.Time // nothing is sent before
}

// NewCasual sends over a bus that nobody else uses. The log calls its other end receiver.
func NewCasual(bus Bus, receiver string, log *slog.Logger) *Casual {
	c := &Casual{bus: bus, name: receiver, log: log}
	c.life, c.end = context.WithCancel(context.Background())
	return c
}

// Send reports whether the bus accepted the packets of one message. It reconnects once if the connection has broken.
func (c *Casual) Send(packets []Packet) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().Before(c.until) || c.life.Err() != nil {
		return false
	}
	var err error
	for range 2 {
		if err = c.send(packets); err == nil {
			return true
		}
		c.bus.Reset()
		if c.life.Err() != nil {
			return false
		}
		if errors.Is(err, ErrRefused) { // this message, not the bus
			c.log.Warn("sensor data was refused by "+c.name, "node", packets[0].Node, "bytes", len(packets[0].Body), "error", err)
			return false
		}
	}
	c.until = time.Now().Add(casualPause)
	c.log.Warn("sensor data is not sent for a while: "+c.name+" does not take it", "pause", casualPause.String(), "error", err)
	return false
}

func (c *Casual) send(packets []Packet) error {
	for _, p := range packets {
		if _, err := c.bus.Publish(c.life, p); err != nil {
			return err
		}
	}
	return c.bus.Confirm(c.life)
}

// Close aborts any send and closes the connection.
func (c *Casual) Close() {
	c.end()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.bus.Reset()
}
