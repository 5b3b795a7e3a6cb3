chapter: mongo
order: 61
screens: [mongo?tab=queries, redis?tab=settings]
title:
  en: Set the connection pool of an application
  ar: ضبط مجمّع الاتصالات في تطبيق
when:
  en: An application opens too many connections, or waits for one. Marsad writes the settings for its MongoDB driver and its Redis client.
  ar: يفتح تطبيق اتصالات أكثر من اللازم، أو ينتظر اتصالًا. يكتب مرصد الإعدادات لمشغّل MongoDB ولعميل Redis فيه.
steps:
  - en: Open **MongoDB**, then **Queries**, and unfold **Connection pool settings**.
    ar: افتح **MongoDB** ثم **الاستعلامات**، وافتح **إعدادات لتطبيق**.
    go: '#/mongo?tab=queries&show=operations'
  - en: For ioredis and node-redis, open **Redis**, then **Settings**.
    ar: لإعدادات ioredis وnode-redis افتح **Redis** ثم **الإعدادات**.
    go: '#/redis?tab=settings'
commands:
  - run: marsad pools
    en: Lists the connections to MongoDB by application.
    ar: يسرد الاتصالات بـ MongoDB حسب التطبيق.
  - run: marsad pool-settings --driver mongoose
    en: Prints the settings for a MongoDB driver.
    ar: يطبع الإعدادات لأحد مشغّلات MongoDB.
  - run: marsad pool-settings --driver ioredis --mode cluster
    en: Prints the settings for a Redis client.
    ar: يطبع الإعدادات لأحد عملاء Redis.
trouble:
  - en: Several applications share one row. Give each its own `appName`.
    ar: تشترك عدة تطبيقات في سطر واحد. أعطِ كل تطبيق `appName` خاصًا به.
next: [slow-query]
more: [docs/mongodb.md#connection-pools, docs/redis.md#settings-for-an-applications-client]
keywords: [connection pools, pool settings, maxPoolSize, ioredis, node-redis, client settings]
