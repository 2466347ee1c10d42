# Of objstore/replica only the interface store.h is used, which has no code: no link to it.
strata_room(objstore_iam DEPS common_access common_async common_io common_digest common_codec common_base common_front)
