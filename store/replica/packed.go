package replica

import (
	"encoding/binary"
	"strconv"

	"github.com/conclave-voice/conclave/store"
)

// packedUsers has the users of one name, one for each realm, as a sequence of length-prefixed strings. That takes half the memory of
// a store.SIPUser, and leaves the garbage collector one object to mark instead of ten.
type packedUsers string

// packedFields lists the strings of a user in their order.
func packedFields(u *store.SIPUser, customer *store.CustomerID, callsOut, pbx *string) [18]*string {
	return [...]*string{
		&u.Username, &u.Realm, (*string)(&u.AccountID), &u.HA1MD5, &u.HA1SHA256, callsOut, &u.Name, &u.Number, (*string)(&u.ID),
		&u.Extension, (*string)(&u.ExtensionOwner), &u.PickupGroup, (*string)(&u.VoiceMail), &u.Email, (*string)(customer), pbx,
		(*string)(&u.Devices), (*string)(&u.RecordCalls),
	}
}

func pack(u store.SIPUser, customer store.CustomerID) packedUsers {
	b, callsOut, pbx := make([]byte, 0, 512), strconv.FormatBool(u.CallsOut), packPBX(u.PBX)
	for _, field := range packedFields(&u, &customer, &callsOut, &pbx) {
		b = append(binary.AppendUvarint(b, uint64(len(*field))), *field...)
	}
	return packedUsers(b)
}

// cut splits off the first string.
func (p packedUsers) cut() (first string, rest packedUsers) {
	length, n := binary.Uvarint([]byte(p[:min(len(p), binary.MaxVarintLen32)]))
	return string(p[n:][:length]), p[n:][length:]
}

func (p packedUsers) name() string {
	name, _ := p.cut()
	return name
}

// next splits off the first user. It allocates only for a PBX.
func (p packedUsers) next() (u store.SIPUser, customer store.CustomerID, rest packedUsers) {
	var callsOut, pbx string
	for _, field := range packedFields(&u, &customer, &callsOut, &pbx) {
		*field, p = p.cut()
	}
	u.CallsOut, u.PBX = callsOut == "true", unpackPBX(pbx)
	return u, customer, p
}

// find returns zero values if the realm has no such user.
func (p packedUsers) find(realm string) (u store.SIPUser, customer store.CustomerID) {
	for p != "" {
		u, customer, p = p.next()
		if u.Realm == realm {
			return u, customer
		}
	}
	return store.SIPUser{}, ""
}
