# Of objstore/replica only the interface store.h is used, which has no code: no link to it.
strata_room(objstore_sessions DEPS objstore_object_records common_sigv4 common_async common_io common_digest common_crypto
  common_codec common_base)
