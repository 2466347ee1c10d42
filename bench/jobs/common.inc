; For every job: its sections run one after the other, each for three seconds, with fresh random data.
stonewall
time_based=1
runtime=3
group_reporting=1
refill_buffers=1
randrepeat=0
norandommap=1
