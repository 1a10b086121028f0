scenario:
  name: mta_sts
