; The bucket "fio" of a server with the default address. Each block of `bs` bytes is an object, so there are size / bs.
; A read is a GET. A write is a PUT, which is always durable.
ioengine=http
http_mode=s3
http_host=127.0.0.1:9000
https=off
http_s3_region=us-east-1
http_s3_keyid=${AWS_ACCESS_KEY_ID}
http_s3_key=${AWS_SECRET_ACCESS_KEY}
filename=/fio/o
