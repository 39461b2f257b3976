// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"slices"

	"ferrite/internal/sim"
)

func (v *vendor) mediaRoutes(r routes) {
	var paths []string
	for i, s := range v.slots {
		p := v.media + "/" + s.id
		paths = append(paths, p)
		r.get(p, func(c *call) answer { return c.getSlot(i) })
		if v.patchMedia {
			r.patch(p, func(c *call) answer { return c.patchSlot(i) })
			continue
		}
		r.post(p+"/Actions/VirtualMedia.InsertMedia", func(c *call) answer { return c.insert(i) })
		r.post(p+"/Actions/VirtualMedia.EjectMedia", func(c *call) answer {
			if c.image(i) == "" {
				return failure(http.StatusBadRequest, "Base.1.8.NoOperation", "No medium is inserted.")
			}
			return c.setImage(i, "")
		})
	}
	r.static(v.media, collection(paths...))
}

func (c *call) image(slot int) string {
	if c.isCD(slot) && c.fault != KeepsCD {
		return c.machine.CD()
	}
	return c.images[slot]
}

func (c *call) setImage(slot int, url string) answer {
	if c.fault == MediaStuck && slot == 0 && url == "" {
		return failure(http.StatusBadRequest, "Base.1.8.ActionNotSupported", "A console has mounted this medium.")
	}
	return c.accept(func() {
		c.report(sim.BootSet, "virtual media")
		switch c.images[slot] = url; {
		case !c.isCD(slot):
			c.machine.SetUSB(url)
		case url != "" || c.fault != KeepsCD:
			c.machine.SetCD(url)
			for i := 1; c.s.cfg.OneManager && i < c.sleds(); i++ {
				c.s.BMC(c.index + i).machine.SetCD(url)
			}
		}
	})
}

// isCD reports whether the machine boots its CD from this slot: the first that takes one.
func (v *vendor) isCD(i int) bool {
	return i == slices.IndexFunc(v.slots, func(s slot) bool { return slices.Contains(s.types, "CD") })
}

func (c *call) getSlot(slot int) answer {
	image := c.image(slot)
	o := object{"MediaTypes": c.slots[slot].types, "Inserted": image != "", "Image": nil, "WriteProtected": true}
	if image != "" {
		o["Image"] = image
	}
	if c.fault == MediaUntyped {
		delete(o, "MediaTypes")
	}
	switch {
	case c.patchMedia:
	case c.plainMedia && image == "":
		o["Actions"] = actions(c.path, "VirtualMedia.InsertMedia")
	default:
		o["Actions"] = actions(c.path, "VirtualMedia.InsertMedia", "VirtualMedia.EjectMedia")
	}
	return found(o)
}

func (c *call) patchSlot(slot int) answer {
	image, hasImage := c.body["Image"]
	ejects := c.body["Inserted"] == false || hasImage && image == nil
	if !ejects {
		return c.insert(slot)
	}

	if refusal, refused := c.refusesMedia(slot); refused {
		return refusal
	}
	return c.setImage(slot, "")
}

func (c *call) insert(slot int) answer {
	if refusal, refused := c.refusesMedia(slot); refused {
		return refusal
	}

	image := text(c.body, "Image")
	switch {
	case image == "":
		return missing("Image")
	case c.mediaProtocol && c.body["TransferProtocolType"] == nil:
		return missing("TransferProtocolType")
	case c.plainMedia && (c.body["Inserted"] != nil || c.body["WriteProtected"] != nil):
		return failure(http.StatusBadRequest, "Base.1.8.PropertyNotWritable", "Inserted and WriteProtected are read-only.")
	case c.image(slot) != "":
		return failure(http.StatusConflict, "Base.1.8.ResourceInUse", "A medium is inserted already.")
	case !c.reach(http.MethodGet, image, nil):
		return failure(http.StatusBadRequest, "Base.1.8.CouldNotEstablishConnection", "The image cannot be read.", image)
	}
	return c.setImage(slot, image)
}
