// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"ferrite/cluster"
	"ferrite/deploy/bootserver"
	imagecache "ferrite/deploy/image"
	"ferrite/deploy/imageserver"
	"ferrite/deploy/imageserver/registry"
	"ferrite/deploy/recognize"
	"ferrite/internal/openstack/glance"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
)

// listenBoot starts the boot server and its image cache.
func (c *core) listenBoot() error {
	c.cfg.Direct.Drivers, c.cfg.Direct.MACs = c.catalog.Drivers, c.macs
	c.cfg.Direct.Drives, c.cfg.Direct.InstanceNetwork = &c.lateStore, c.instanceNetwork
	c.cfg.Direct.Disks = func(uuid string) []any { return persistence.DisksOf(&c.lateStore, uuid) }
	c.cfg.Direct.Inventory = func(uuid string) *inventory.Hardware {
		return persistence.InventoryOf(&c.lateStore, uuid, recognize.Members...)
	}
	c.cfg.Direct.Around = func(n *node.Node, stored *inventory.Hardware) inventory.Around {
		return c.acting.Load().fleet.AroundMachine(n, stored)
	}
	c.cfg.Direct.DiskUsers = func(n *node.Node, disk *rootdevice.Device) []*node.Node {
		return c.acting.Load().sharedBMCs.DiskUsers(n, disk)
	}
	c.cfg.Inspect.Drivers = c.catalog.Drivers
	s := &bootserver.Server{
		Config: c.cfg.Boot.WithoutWildcards(), Store: c.servingStore, Keys: &c.signers, Logger: c.log, Do: entry{c}.Do,
		DefaultImage: c.cfg.Direct.DefaultImage, Drivers: c.catalog.Drivers,
		BootFiles: c.cfg.Direct.BootFiles, ReadyISO: c.cfg.Direct.ReadyISO, Discovery: c.cfg.Discovery.Enabled && c.cfg.Direct.HasRamdisk(),
	}
	s.DiskImage = func(n *node.Node) (imagecache.Source, bool) { return c.cfg.Direct.ImageInUse(n) } // with the cache that is set below
	c.cfg.Redfish.Firmware = s
	if err := c.openImageCache(s); err != nil || s.Listen == "" { // firmware checksums need only the cache
		return err
	}
	c.directAgents(s)
	ln, err := c.cfg.listen(s.Listen)
	if err != nil {
		return fmt.Errorf("boot_listen %s: %w", s.Listen, err)
	}
	s.Addr, _ = ln.Addr().(*net.TCPAddr)
	if err := c.listenBootTLS(s); err != nil {
		return errors.Join(err, ln.Close())
	}
	c.bootURL, c.cfg.Direct.Cache, c.cfg.Direct.Server = "http://"+ln.Addr().String(), s.Cache, s
	c.serveHTTP("boot files", &http.Server{Handler: s.Handler(), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute}, ln)
	if s.TFTP == "" {
		return nil
	}
	pxe, err := s.ListenPXE()
	if err != nil {
		return err
	}
	c.spawn("TFTP and proxy-DHCP", pxe.Run)
	return nil
}

// cacheState says whether this conductor has an image for its machines.
func (c *core) cacheState(url, checksum string) string {
	if c.serving.Load() == nil || c.cfg.Direct.Cache == nil {
		return "off"
	}
	return c.cfg.Direct.Cache.State(imagecache.Source{URL: url, Checksum: checksum})
}

func (c *core) openImageCache(s *bootserver.Server) (err error) {
	cfg := c.cfg.Images
	cfg.Dir = cmp.Or(cfg.Dir, filepath.Join(c.cfg.DataDir, datadir.Images))
	cfg.Folders, cfg.InUse, cfg.Logger = slices.Concat(s.Folders, bootserver.LoaderFolders()), s.ImagesInUse, c.log
	cfg.Key = c.cfg.Key
	cfg.KeepFree = 2 * int64(datadir.Disk{Dir: c.cfg.DataDir, MinFree: c.cfg.MinFree}.Watermark()) // images must never stop the log
	cfg.Neighbor = c.consoles
	cfg.Origins = map[string]http.RoundTripper{}
	for _, source := range c.cfg.ImageSources {
		cfg.Origins[source.Scheme()] = source
	}
	if c.cfg.servesGlance() {
		if c.glance, err = glance.New(c.cfg.Glance); err != nil {
			return err
		}
		cfg.Glance = c.glance
		c.began("Glance", func(context.Context) error { c.glance.Close(); return nil })
	} else if c.cfg.Glance.Account.Enabled() {
		c.log.Warn("Glance is not called, because only a conductor can serve its images to machines: set boot_listen")
	}
	if c.cfg.Direct.DownloadSource == "swift" {
		c.log.Warn("image_download_source swift is treated as local for images in Glance, and as http for others")
	}
	if cfg.Servers, cfg.Registry, err = c.cfg.imageServers(); err != nil {
		return err
	}
	c.began("registries", func(context.Context) error { cfg.Registry.Close(); return nil })
	c.cfg.Direct.Servers, c.cfg.Direct.Registry = cfg.Servers, cfg.Registry
	for _, warning := range append(c.cfg.ImageServers.Warnings(), imageserver.TrustWarnings("oci.verify_ca", c.cfg.Registries.VerifyCA)...) {
		c.log.Warn(warning)
	}
	if s.Cache, err = imagecache.Open(cfg); err != nil {
		return err
	}
	c.began("image cache", func(context.Context) error { s.Cache.Close(); return nil })
	return nil
}

// imageServers makes the clients for the servers of images, which checks their settings.
func (c Config) imageServers() (*imageserver.Servers, *registry.Client, error) {
	servers, err := imageserver.New(c.ImageServers)
	if err != nil {
		return nil, nil, err
	}
	registries, err := registry.New(c.Registries, servers)
	return servers, registries, err
}

// servesGlance reports whether machines can get images from Glance here.
func (c Config) servesGlance() bool { return c.Glance.Account.Enabled() && c.Boot.Listen != "" }

// flowParts is equal among conductors that can continue each other's flows.
func (c *core) flowParts() string {
	if c.cfg.servesGlance() {
		return c.catalog.Drivers.PartsDigest() + "+glance"
	}
	return c.catalog.Drivers.PartsDigest()
}

// servingStore is the store, once the conductor has started.
func (c *core) servingStore() (persistence.Store, error) {
	if s := c.serving.Load(); s != nil {
		return s.store, nil
	}
	return nil, errors.New("this conductor is starting")
}

// lacksRamdisk reports whether it is known that the settings of no running conductor name a ramdisk.
func (c *core) lacksRamdisk() bool {
	mayHaveOne := func(m cluster.Member) bool { return m.Name != c.cfg.Name && !m.NoRamdisk }
	return !c.cfg.Direct.HasRamdisk() && !slices.ContainsFunc(c.placement.Newest().Members, mayHaveOne)
}
