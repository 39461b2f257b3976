// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sim/simcloud"
	"ferrite/node"
)

// logRecord stands for the record in the log.
type logRecord struct{ value []byte }

func (l *logRecord) Read() []byte { return l.value }

func (l *logRecord) Update(_ context.Context, change func([]byte) []byte) error {
	if next := change(l.value); next != nil {
		l.value = next
	}
	return nil
}

// restart replaces the conductor with one that has only the log.
func (r *rig) restart(log *logRecord) {
	r.connect(true)
	(&origins{names: r.cfg.networkNames()}).start(bmc.Host{
		Networks: log, Logger: slog.New(slog.DiscardHandler),
		Go: func(_ string, run func(context.Context) error) { require.NoError(r, run(r.Context())) },
	}, r.driver.client)
}

func (r *rig) cleansIn(network string) {
	r.Helper()
	r.run(node.Cleaning, partRamdisk)
	r.in(network)
	r.run(node.Cleaning, partLeave)
}

func TestATenantsNetworkOfTheSameNameChangesNothing(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		log := &logRecord{}
		r.restart(log)
		r.cloud.AddNetwork(simcloud.Network{Name: "cleaning", Project: "demo"})
		r.cleansIn("cleaning")
		r.restart(log)
		r.cleansIn("cleaning")

		r.cloud.DeleteNetwork(r.networks["cleaning"])
		r.restart(log)
		r.fails(node.Cleaning, partRamdisk, "belongs to project demo, which may be a tenant")
		r.in()
		r.addNetwork(simcloud.Network{Name: "cleaning"})
		r.cleansIn("cleaning")

		r.cloud.AddNetwork(simcloud.Network{Name: "cleaning"})
		r.cleansIn("cleaning")
		r.addNetwork(simcloud.Network{Name: "cleaning", Project: simcloud.ServiceProject})
		r.cleansIn("cleaning")
	})
}

func TestANameThatIsAmbiguousFromTheStartNeedsATrustedProject(t *testing.T) {
	for owner, trusted := range map[string]bool{simcloud.ServiceProject: true, "admin": true, "other": false} {
		inCloud(t, "neutron", func(r *rig) {
			r.cloud.AddNetwork(simcloud.Network{Name: "twice", Project: "demo"})
			r.addNetwork(simcloud.Network{Name: "twice", Project: owner})
			r.node.DriverInfo = map[string]any{"cleaning_network": "twice"}
			r.restart(&logRecord{})
			if trusted {
				r.cleansIn("twice")
			} else {
				r.fails(node.Cleaning, partRamdisk, "has 2 networks")
			}
		})
	}
}

func TestTheNamesOfNodesLeaveRoomForThoseOfTheSettings(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		log := &logRecord{}
		r.cfg.Cleaning = "later"
		r.restart(log)
		memory := r.driver.memory
		for i := range 200 {
			memory.Remember(r.Context(), fmt.Sprintf("%0200d", i), Origin{nodeID, "admin"})
		}
		require.LessOrEqual(r, len(log.value), maxNodesOriginBytes)
		r.addNetwork(simcloud.Network{Name: "later"})
		r.cleansIn("later")
		require.Equal(r, Origin{r.networks["later"], "admin"}, memory.Recall("later"))
	})
}
