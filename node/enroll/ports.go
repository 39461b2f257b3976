// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/node"
	"ferrite/node/enroll/internal/leases"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

var macSeparators = strings.NewReplacer(",", " ", ";", " ", "|", " ")

// packedPorts is a cell with a valid JSON list. Decoded, the ports of an export would take more memory than all its other cells.
type packedPorts string

func (p packedPorts) unpack() any {
	list, _ := wire.Decode([]byte(cell.JSON(cell.Unprotect(string(p))))) // it has been decoded before
	return list
}

// addPorts takes addresses in a string, the body of a port, or a list of either.
func (m *Machine) addPorts(value any) (err error) {
	switch v := value.(type) {
	case packedPorts:
		return m.addPorts(v.unpack())
	case []any:
		for _, item := range v {
			err = cmp.Or(err, m.addPorts(item))
		}
	case string:
		if cell.Rounded(v) {
			return fmt.Errorf("wanted a MAC address like 52:54:00:12:34:56, found %.40q, which a spreadsheet has rounded: format the column as text and enter it again", v)
		}
		addresses := strings.Fields(macSeparators.Replace(v))
		for _, address := range addresses {
			err = cmp.Or(err, m.addPorts(map[string]any{"address": address}))
		}
		if err != nil && len(addresses) > 1 {
			return fmt.Errorf("%w in %.120q", err, v)
		}
	case map[string]any:
		text, _ := v["address"].(string)
		mac := leases.ParseMAC(text)
		if mac == "" {
			return fmt.Errorf("wanted a MAC address like 52:54:00:12:34:56, found %.40q", text)
		}
		port := node.With(v, "address", mac)
		m.Ports = append(m.Ports, port)
		return wire.Ports.Create(&inventory.Port{}, node.With(port, "node_uuid", anyNode), wire.MaxMinor)
	default:
		return errors.New("wanted MAC addresses or ports with an address")
	}
	return err
}
