// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/asn1"
	"fmt"
	"maps"
	"net"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// snmpModel is a kind of PDU, as its fence agent knows it. An OID has %d in the place of the outlet.
type snmpModel struct {
	id              asn1.ObjectIdentifier
	status, control string
	first, on, off  int // the index of outlet 1, and the values of the two states
}

var snmpModels = map[string]snmpModel{
	"eaton": {
		id: []int{1, 3, 6, 1, 4, 1, 534, 6, 6, 6}, first: 0, on: 1, off: 0,
		status: "1.3.6.1.4.1.534.6.6.6.1.2.2.1.3.%d", control: "1.3.6.1.4.1.534.6.6.6.1.2.2.1.3.%d",
	},
	"apc": {
		id: []int{1, 3, 6, 1, 4, 1, 318, 1, 3, 4, 5}, first: 1, on: 1, off: 2,
		status: "1.3.6.1.4.1.318.1.1.12.3.5.1.1.4.%d", control: "1.3.6.1.4.1.318.1.1.12.3.3.1.1.4.%d",
	},
	"tripplite": {
		id: []int{1, 3, 6, 1, 4, 1, 850, 1}, first: 1, on: 2, off: 1,
		status: "1.3.6.1.4.1.850.10.2.3.5.1.2.1.%d", control: "1.3.6.1.4.1.850.10.2.3.5.1.4.1.%d",
	},
}

const snmpOutlets = 8

// snmpPDU speaks SNMP version 1. Its outlets are on at first.
type snmpPDU struct {
	snmpModel
	port string

	mu    sync.Mutex
	isOff map[int]bool
}

type snmpMessage struct {
	Version   int
	Community []byte
	Body      asn1.RawValue
}

type snmpBody struct {
	ID, Error, Index int
	Values           []snmpValue
}

type snmpValue struct {
	Name  asn1.ObjectIdentifier
	Value any
}

func newSNMPPDU(t *testing.T, model snmpModel) *snmpPDU {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	p := &snmpPDU{snmpModel: model, port: strconv.Itoa(conn.LocalAddr().(*net.UDPAddr).Port), isOff: map[int]bool{}}
	go func() {
		packet := make([]byte, 1500)
		for n, from, err := conn.ReadFrom(packet); err == nil; n, from, err = conn.ReadFrom(packet) {
			if answer, err := p.answer(packet[:n]); assert.NoError(t, err) {
				conn.WriteTo(answer, from)
			}
		}
	}()
	return p
}

func (p *snmpPDU) answer(packet []byte) ([]byte, error) {
	const getNext, noSuchName = 1, 2
	var message snmpMessage
	var body snmpBody
	if _, err := asn1.Unmarshal(packet, &message); err != nil {
		return nil, err
	}
	if _, err := asn1.UnmarshalWithParams(message.Body.FullBytes, &body, fmt.Sprint("tag:", message.Body.Tag)); err != nil {
		return nil, err
	}

	v := &body.Values[0]
	v.Value = p.access(*v)
	if v.Value == nil || message.Body.Tag == getNext { // a walk then asks for the OID itself
		body.Error, body.Index, v.Value = noSuchName, 1, asn1.NullRawValue
	}

	response, err := asn1.MarshalWithParams(body, "tag:2")
	if err != nil {
		return nil, err
	}
	message.Body.FullBytes = response
	return asn1.Marshal(message)
}

// access reads an OID, or writes it if it comes with a value. It returns nil for an unknown one.
func (p *snmpPDU) access(v snmpValue) any {
	p.mu.Lock()
	defer p.mu.Unlock()
	if v.Name.String() == "1.3.6.1.2.1.1.2.0" {
		return p.id
	}
	index := v.Name[len(v.Name)-1]
	outlet := index - p.first + 1
	switch {
	case outlet < 1 || outlet > snmpOutlets:
		return nil
	case v.Value != nil && v.Name.String() == fmt.Sprintf(p.control, index):
		p.isOff[outlet] = v.Value == int64(p.off)
		return v.Value
	case v.Name.String() != fmt.Sprintf(p.status, index):
		return nil
	case p.isOff[outlet]:
		return p.off
	default:
		return p.on
	}
}

// switched returns the outlets that have got a command, and whether each is off.
func (p *snmpPDU) switched() map[int]bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.isOff)
}

func TestAListSwitchesExactlyItsOutlets(t *testing.T) {
	t.Parallel()
	for name, model := range snmpModels {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pdu := newSNMPPDU(t, model)
			ask := func(state, outlets string) string {
				values := map[string]any{"port": pdu.port, "username": "", "password": "", "system": outlets, "state": state}
				return strings.TrimSpace(askAdapter(t, values, "/usr/sbin/fence_"+name+"_snmp"))
			}

			assert.JSONEq(t, `{"id": 1}`, ask("off", "2,6"))
			require.Equal(t, map[int]bool{2: true, 6: true}, pdu.switched())
			assert.Contains(t, ask("status", "2,6"), `"off"`)
			assert.Contains(t, ask("status", "2,3"), `"on"`)
			assert.Contains(t, ask("status", "3,2"), `"on"`)
			assert.Contains(t, ask("status", "2,99"), "outlet 99", "an outlet that cannot be read may be on")

			assert.JSONEq(t, `{"id": 1}`, ask("on", "2,6"))
			assert.Equal(t, map[int]bool{2: false, 6: false}, pdu.switched())
		})
	}
}
