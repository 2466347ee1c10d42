; Writes once all that later sections read. fio would count a missing object (404) or a hole in a volume as a read.
rw=write
numjobs=1
time_based=0
runtime=0
