// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gate

// Row says that some protections, in some relations, stop some acts from some origins.
type Row struct {
	Kinds []Kind
	Via   Relation
	From  Origin
	Stops Acts
}

const (
	// anybody leaves out Finishing, which only doubt and KeptOff stop.
	anybody = Requests | Installer | Accepted | Resumed | Flow | CleanUp | PowerSync

	// flows are the acts that begin or continue provisioning work.
	flows = Provisions | Offers | EndsInstance | TakesDown | Resumes
	// beginsWork are the acts of a request that goes on to use the machine.
	beginsWork = Provisions | TakesDown | Erases | Flashes
	// interrupts are the acts that can end what a machine or its BMC is doing.
	interrupts = Cuts | MayCrash | ResetsBMC
	// changes are all acts that alter a machine.
	changes = Starts | Cuts | MayCrash | SetsBoot | Configures | Erases | Flashes | Binds

	// duringFirmware is what a node's own firmware work stops. Any flow would replace the record of that work, and a deletion would lose it.
	duringFirmware = interrupts | flows | Configures | Erases | Flashes | Examines | Forgets
)

// table is all that the gate knows. A node's own protections bind its requests, and mostly not the commands that follow: the node is
// locked meanwhile, and a flow must be able to finish. Those of other nodes can appear at any time, so they bind commands too.
var table = []Row{
	{[]Kind{Quarantined}, Own, Requests, All &^ (Reads | Forgets)}, // the rules refuse the rest too, except a release,

	// H3. In a flow, a power-on could start what is staged before the flow expects it. Staged work waits for a boot, and its driver
	// looks at the BMC again before it cuts the power.
	{[]Kind{Flashing}, Own, Requests, duringFirmware | Starts},
	{[]Kind{Guarded}, Own, Requests, duringFirmware},
	{[]Kind{Staged}, Own, Requests, duringFirmware &^ (SwitchesOff | Reboots)},
	{[]Kind{StagedForRestart}, Own, Requests, duringFirmware &^ (SwitchesOff | Reboots | ResetsBMC)},
	{firmware, Child, anybody, interrupts},
	{firmware, Second | Peer, anybody, interrupts | Starts | Configures | Flashes},
	{[]Kind{Flashing, Guarded, Staged}, Neighbour, anybody, ResetsBMC},
	{[]Kind{UpdatesBMC}, Neighbour, anybody, Flashes},
	{[]Kind{GoesOff}, Own | Second | Peer | Parent, Accepted | Flow, Flashes},
	{[]Kind{GoesOff}, Own | Second | Peer | Parent, Requests, FlashesAtOnce}, // the power-off of any other flow ends it
	{[]Kind{GoesOffStaged}, Own | Neighbour, anybody, ResetsBMC},
	{[]Kind{OtherUpdate}, Own | Child | Second | Peer, Operator | Job, Cuts}, // P12; a parent's request has answered for its children

	// P15. It can appear during an operation, so it binds commands too. A raw command may be a start, and a new node would not be kept off.
	{[]Kind{KeptOff}, Own | Second | Peer | Parent, anybody | Finishing, Starts},
	{[]Kind{KeptOff}, Own | Second | Peer | Parent, Requests, beginsWork | MayCrash},
	{[]Kind{KeptOff}, Own, Requests, Resumes | Forgets},

	// I3 and I4. These bind commands too, because a flow cannot finish on another machine. A clean-up may still call Neutron.
	// So may the undoing of a VIF's change, which would otherwise fail and lock the node again and again.
	{[]Kind{WrongMachine}, Own, anybody &^ (CleanUp | Accepted | Resumed), All &^ (Reads | Forgets)},
	{[]Kind{WrongMachine}, Own, Accepted | Resumed, All &^ (Reads | Forgets | Binds)},
	{[]Kind{WrongMachine}, Own, CleanUp, Starts | Cuts},
	{[]Kind{NewMachine}, Own, anybody, Cuts | MayCrash | Erases | Flashes},
	{[]Kind{UnprovenMachine}, Own, Flow, Erases | Flashes}, // I5: only work that cannot bring the proof meets these two
	{[]Kind{UnprovenMachine}, Own, Requests, FlashesAtOnce},

	// H1 and H2. An operator may switch a machine through a node that shows its use, and through no other.
	{[]Kind{Enrolled}, Own, Requests, Provisions | Offers | EndsInstance | TakesDown},
	{[]Kind{Enrolled}, Own, Relative, changes &^ Starts},
	{[]Kind{Enrolled}, Own, PowerSync, Starts | SwitchesOff},
	{[]Kind{Suspect}, Own, Requests, flows},
	{[]Kind{Suspect}, Own, Job | Relative, Cuts},
	{[]Kind{Suspect}, Own, CleanUp, Resumes},
	{[]Kind{Enrolled, Suspect}, Child, anybody, Cuts | MayCrash},
	{[]Kind{Enrolled, InUse, Suspect}, Second, anybody &^ CleanUp, changes | Provisions | Offers | EndsInstance},
	{[]Kind{Enrolled, InUse, Suspect}, Second, CleanUp, Starts | Cuts},
	{[]Kind{Enrolled, InUse, Suspect}, Peer, anybody, Erases | EndsInstance},
	{[]Kind{Enrolled}, Peer, anybody, Cuts | MayCrash},               // F2
	{[]Kind{Enrolled, InUse, Suspect}, Peer, PowerSync, SwitchesOff}, // also before the other node has logged in (S15)
	{[]Kind{Protected, TeardownLimit}, Own, Requests, loses},

	// L6. A request to switch a machine on or off rests on no record, and may be needed in an emergency.
	{[]Kind{Doubt}, Own, Requests, flows | Reboots | MayCrash | ResetsBMC},
	{[]Kind{Doubt}, Own, Installer | Accepted | Resumed | Flow | CleanUp | Finishing, Resumes},
	{[]Kind{Doubt}, Own, Resumed | Flow | CleanUp | PowerSync, interrupts},
	{[]Kind{Unread}, Own, Requests, Provisions | TakesDown},

	// H2 and H3. An installer takes the power away when it likes, so a record must know of it, and no child may depend on that power.
	{[]Kind{InstallerRuns}, Own, Requests, Forgets},
	{[]Kind{InstallerRuns}, Parent, Requests, beginsWork | Examines},
	{[]Kind{InstallerRuns}, Parent, Flow, Resumes},

	// One machine has one flow. Two that were accepted at the same moment meet at their next commands. A second node may still adopt
	// the machine, which protects it, and switch it in an emergency.
	{[]Kind{SecondWorks}, Second | Peer, Requests, beginsWork},
	{[]Kind{SecondWorks}, Second | Peer, Flow | Installer, Resumes},
	{[]Kind{SecondWorks}, Second | Peer, CleanUp, Starts | Cuts},

	{[]Kind{InstallerEnds}, Own, Requests, SwitchesOff | Reboots},  // S19
	{[]Kind{OurNetwork}, Own, Requests | PowerSync, Starts},        // H4
	{[]Kind{SharedWithNode}, Own, PowerSync, Starts | SwitchesOff}, // S15

	// Ironic's flags.
	{[]Kind{NoPowerOff}, Own, Requests, SwitchesOff},
	{[]Kind{NoPowerOff}, Own, PowerSync, Starts | SwitchesOff},
	{[]Kind{Maintenance}, Own, Requests | Installer, Provisions},
	{[]Kind{Maintenance}, Child, PowerSync, Starts | SwitchesOff}, // P9: only a person's reason stops a start
	{[]Kind{Retired}, Own, Requests, Offers},
}
