// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
)

// demoDelivered is how many machines the delivered rack has. Their BMCs follow the spare ones.
const demoDelivered = 4

// The files of the delivered rack, in the demo's folder.
const (
	deliveryFolder = "delivery"
	deliverySheet  = "delivery.csv"
	deliveryLeases = "dnsmasq.leases"
)

// machines counts all that are simulated.
func (o demoOptions) machines() int { return o.bmcs + demoSpare + demoDelivered }

// deliver gives the BMCs of the delivered rack their factory passwords, which must be changed, and writes its sheet and the leases of its BMCs.
func (d *demo) deliver() error {
	sheet := []byte("Host,BMC MAC,BMC User,BMC Password,MAC Address,BMC Port\n")
	var leases []byte
	rack := (d.o.bmcs-1)/rackSize + 2 // the manual puts the spare machines into the one before it
	for place := range demoDelivered {
		i := d.o.bmcs + demoSpare + place
		mac := net.HardwareAddr{0x52, 0x54, 0, 0xbc, 0, byte(place + 1)}
		password := fmt.Sprintf("FACTORY%03d", place+1)
		d.fleet.BMC(i).SetPassword(password)
		d.fleet.BMC(i).SetForcedChange(true)

		label := strings.ToUpper(strings.ReplaceAll(mac.String(), ":", ""))
		url := d.redfish.URL(i)
		port := url[strings.LastIndexByte(url, ':')+1:]
		sheet = fmt.Appendf(sheet, "%s,%s,admin,%s,%s,%s\n", demoName(rack*rackSize+place), label, password, d.fleet.MAC(i), port)
		leases = fmt.Appendf(leases, "0 %s %s * *\n", mac, d.fleet.Addr(i).Addr())
	}

	return errors.Join(
		os.Mkdir(d.delivered(""), 0o700),
		os.WriteFile(d.delivered(deliverySheet), sheet, 0o600),
		os.WriteFile(d.delivered(deliveryLeases), leases, 0o600),
	)
}

// delivered returns the path of a file of the delivered rack.
func (d *demo) delivered(file string) string { return filepath.Join(d.dir, deliveryFolder, file) }

// deliveries is the command that enrolls the delivered rack.
func (d *demo) deliveries() []try {
	command := d.nodeCommand("enroll --file %s --leases %s --driver redfish --set redfish_verify_ca=false", d.delivered(deliverySheet), d.delivered(deliveryLeases))
	return []try{{command, "enroll the delivered rack by its sheet; docs/guides/ENROLL.md then gives it passwords"}}
}
