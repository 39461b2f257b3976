// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
)

// BenchmarkOwnedNode decodes a record as a running conductor stores it, beside encoding/json.
func BenchmarkOwnedNode(b *testing.B) {
	record := []byte(`{"UUID":"426bcdf4-4398-4d00-b8b8-9706470a7b98","Name":"r07n01","Driver":"ipmi","ProvisionState":"active",` +
		`"DriverInfo":{"ipmi_address":"192.0.2.7","ipmi_port":623,"ipmi_username":"admin"},"Properties":{"cpus":64,"cpu_arch":"x86_64"},` +
		`"ProvisionUpdatedAt":"2026-01-02T03:04:05Z","Owner":{"Name":"c1","Incarnation":9083770076533076624,"Epoch":3}}`)
	for name, decode := range map[string]func([]byte, any) error{
		"ours": jsonvalue.Unmarshal,
		"standard": func(data []byte, v any) error {
			d := json.NewDecoder(bytes.NewReader(data))
			d.UseNumber()
			return d.Decode(v)
		},
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := decode(record, &node.Node{}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
